from django.http import FileResponse, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404
from django.urls import path
from django.views.decorators.csrf import csrf_exempt

from .models import Upload


@csrf_exempt
def upload(request: HttpRequest, key: str) -> HttpResponseBase:
    if request.method == "POST":
        Upload.objects.create(key=key, file=request.FILES["file"])
        return HttpResponse(status=201)
    return FileResponse(get_object_or_404(Upload, key=key).file)


urlpatterns = [path("", lambda _request: HttpResponse()), path("uploads/<key>", upload)]
