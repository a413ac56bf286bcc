from django.db import models


class Upload(models.Model):
    key = models.TextField(primary_key=True)
    file = models.FileField(upload_to="media")
