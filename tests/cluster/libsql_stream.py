"""One stream of libSQL's protocol, with a request for each statement."""

import requests


class Connection:
    def __init__(self, node, prefix=""):
        self.path = prefix + "/v2/pipeline"
        self.node = node
        self.baton = None

    def send(self, request):
        body = {"baton": self.baton, "requests": [request]}
        answer = requests.post(self.node.url + self.path, json=body, timeout=90).json()
        self.baton = answer["baton"]
        return answer["results"][0]

    def execute(self, sql):
        return self.send({"type": "execute", "stmt": {"sql": sql}})

    def run(self, sql):
        result = self.execute(sql)
        assert result["type"] == "ok", result
        return result["response"]["result"]["rows"]

    def number(self, sql):
        return int(self.run(sql)[0][0]["value"])
