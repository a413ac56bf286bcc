"""Headless Chromium, driven by its DevTools protocol over a pipe, so that nothing but the browser has to be installed."""

import base64
import contextlib
import json
import os
import select
import subprocess
import threading
import time
import urllib.parse

from tests.harness.waiting import eventually

TIMEOUT_S = 60
FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync",
         "--disable-background-networking", "--disable-component-update", "--disable-dev-shm-usage", "--remote-debugging-pipe"]
KEYS = {"Enter": (13, "\r"), "Escape": (27, ""), "Tab": (9, ""), "ArrowRight": (39, ""), "ArrowDown": (40, ""),
        "ArrowLeft": (37, ""), "a": (65, "a")}
CONTROL, SHIFT = 2, 8
EDITOR = "document.querySelector('.editor').shadowRoot"

# Finds what a user would call by this name: a field by its label, a button or link by its label or text.
FIND = """
globalThis.find = (name, kind = "*") => {
  const label = (element) => (element.getAttribute("aria-label") ??
      [...element.labels ?? []].map((label) => label.textContent).join() ?? "").trim() || element.innerText?.trim();
  const isVisible = (element) => element.checkVisibility() && !element.disabled;
  const open = [...document.querySelectorAll("dialog[open]")].at(-1) ?? document;
  const all = [...open.querySelectorAll("button, a, input, select, textarea")]
      .filter((element) => element.matches(kind) && isVisible(element));
  return all.find((element) => label(element) === name) ?? all.find((element) => label(element)?.startsWith(name));
};
"""


class PageLeftError(Exception):
    """Another page was loaded while a script ran."""


class Browser:
    """Use it as a context manager. One process serves many pages, which share nothing.
    Each page may have a thread of its own."""

    def __init__(self, folder, program="chromium"):
        self.folder = folder
        self.program = program
        self.lock = threading.Lock()

    def __enter__(self):
        to_browser, self.output = os.pipe()
        self.input, from_browser = os.pipe()
        flags = FLAGS + (["--no-sandbox"] if os.geteuid() == 0 else [])
        # Chromium reads from file 3 and writes to file 4.
        self.process = subprocess.Popen(
            ["bash", "-c", f'exec "$@" 3<&{to_browser} 4>&{from_browser}', "bash",
             self.program, *flags, f"--user-data-dir={self.folder}"],
            pass_fds=(to_browser, from_browser), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL)
        os.close(to_browser)
        os.close(from_browser)
        self.received = b""
        self.next_id = 1
        self.answers = {}
        self.pages = {}
        return self

    def __exit__(self, *_):
        self.call("Browser.close")
        self.process.wait(timeout=TIMEOUT_S)
        os.close(self.output)
        os.close(self.input)

    def send(self, method, session=None, **parameters):
        """Returns the number that the answer will have."""
        number = self.next_id
        self.next_id += 1
        message = {"id": number, "method": method, "params": parameters, **({"sessionId": session} if session else {})}
        os.write(self.output, json.dumps(message).encode() + b"\0")
        return number

    def call(self, method, session=None, **parameters):
        with self.lock:
            number = self.send(method, session, **parameters)
            deadline = time.monotonic() + TIMEOUT_S
            while number not in self.answers:
                self.receive(deadline - time.monotonic())
            answer = self.answers.pop(number)
        if "error" in answer and answer["error"]["message"] == "Inspected target navigated or closed":
            raise PageLeftError(method)
        assert "error" not in answer, (method, answer["error"])
        return answer["result"]

    def receive(self, timeout_s):
        """Takes what the browser sends next."""
        assert timeout_s > 0 and select.select([self.input], [], [], timeout_s)[0], "the browser does not answer"
        self.received += os.read(self.input, 1 << 20)
        *messages, self.received = self.received.split(b"\0")
        for message in map(json.loads, messages):
            if "id" in message:
                self.answers[message["id"]] = message
            elif message.get("sessionId") in self.pages:
                self.pages[message["sessionId"]].take_event(message["method"], message["params"])

    def open(self, url, width=1200, height=800, is_dark=False, beside=None):
        """`beside` is a page with which the new one shares its connections, as another window of one user does."""
        context = beside.context if beside else self.call("Target.createBrowserContext")["browserContextId"]
        target = self.call("Target.createTarget", url="about:blank", browserContextId=context,
                           newWindow=True)["targetId"]
        session = self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        page = Page(self, session, context)
        self.pages[session] = page
        for domain in ("Page", "Runtime", "Log", "Network"):
            page.call(f"{domain}.enable")
        page.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)
        if is_dark:
            page.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": "dark"}])
        page.call("Page.addScriptToEvaluateOnNewDocument", source=FIND)
        page.call("Page.navigate", url=url)
        return page


class Page:
    def __init__(self, browser, session, context):
        self.browser = browser
        self.session = session
        self.context = context
        # Errors of scripts, refused by the page's policy, and whatever it has logged as an error or a warning.
        self.errors = []
        self.hosts = set()
        self.lost_responses = 0

    def call(self, method, **parameters):
        return self.browser.call(method, self.session, **parameters)

    def close(self):
        self.browser.call("Target.disposeBrowserContext", browserContextId=self.context)

    def take_event(self, method, parameters):
        if method == "Runtime.exceptionThrown":
            self.errors.append(parameters["exceptionDetails"])
        elif method == "Runtime.consoleAPICalled" and parameters["type"] in ("error", "warning", "assert"):
            self.errors.append(parameters["args"])
        elif method == "Log.entryAdded" and parameters["entry"]["source"] != "network":
            # The browser logs every status of 400 and above, which can be an answer like any other.
            self.errors.append(parameters["entry"])
        elif method == "Network.requestWillBeSent":
            url = urllib.parse.urlsplit(parameters["request"]["url"])
            if url.scheme not in ("data", "blob"):
                self.hosts.add(url.netloc)
        elif method == "Fetch.requestPaused":
            self.lost_responses += 1
            self.browser.send("Fetch.failRequest", self.session, requestId=parameters["requestId"],
                              errorReason="ConnectionReset")
            self.browser.send("Fetch.disable", self.session)

    def lose_next_response(self, path):
        """The server gets the next request to this path, and the page no response."""
        self.call("Fetch.enable", patterns=[{"urlPattern": f"*{path}", "requestStage": "Response"}])

    def evaluate(self, script):
        """The value of a JavaScript expression, which may be a promise."""
        answer = self.call("Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True)
        assert "exceptionDetails" not in answer, answer["exceptionDetails"]
        return answer["result"].get("value")

    def wait(self, condition):
        """Until the expression is true."""
        def holds():
            with contextlib.suppress(PageLeftError):
                return self.evaluate(f"(() => {{ try {{ return Boolean({condition}) }} catch {{ return false }} }})()")
        eventually(holds, lambda: f"{condition}\n{self.text()[-2000:]}", TIMEOUT_S)

    def text(self):
        """What the user reads."""
        return self.evaluate("document.body.innerText")

    def wait_text(self, *texts):
        for text in texts:
            self.wait(f"document.body.innerText.includes({json.dumps(text)})")

    # --- what a user does with the keyboard ---

    def focus(self, name, kind):
        found = f"find({json.dumps(name)}, {json.dumps(kind)})"
        self.wait(f"{found}.focus() || document.activeElement === {found}")

    def key(self, key, modifiers=0):
        code, text = KEYS[key]
        common = {"key": key, "code": key, "windowsVirtualKeyCode": code, "modifiers": modifiers}
        self.call("Input.dispatchKeyEvent", type="keyDown", text="" if modifiers else text, **common)
        self.call("Input.dispatchKeyEvent", type="keyUp", **common)

    def press(self, name):
        """A button or a link."""
        self.focus(name, "button, a")
        self.key("Enter")

    def fill(self, name, text):
        self.focus(name, "input, textarea")
        self.evaluate("document.activeElement.select()")
        self.call("Input.insertText", text=text)

    def type_sql(self, text):
        """Replaces what is in the SQL editor."""
        self.wait(f"{EDITOR}.querySelector('.cm-content').focus() || {EDITOR}.activeElement")
        self.key("a", CONTROL)
        self.call("Input.insertText", text=text)
        self.wait(f"{EDITOR}.querySelector('.cm-content').textContent === {json.dumps(text.replace(chr(10), ''))}")

    def double_click(self, element):
        """On the left edge of the element that this expression returns."""
        self.wait(f"{element}.scrollIntoView({{ block: 'nearest', inline: 'nearest' }}) ?? true")
        box = self.evaluate(f"{element}.getBoundingClientRect().toJSON()")
        for kind in ("mousePressed", "mouseReleased"):
            self.call("Input.dispatchMouseEvent", type=kind, x=box["x"] + 4, y=box["y"] + 8, button="left", clickCount=2)

    def choose(self, name, value):
        """An option of a list, or a radio button."""
        self.focus(name, "select, input")
        self.evaluate(f"""(() => {{
          const field = document.activeElement;
          if (field.type === "radio") return field.click();
          field.value = {json.dumps(value)};
          field.dispatchEvent(new Event("change", {{ bubbles: true }}));
        }})()""")

    def choose_file(self, path):
        """For the first field that takes a file."""
        self.wait("document.querySelector('input[type=file]')")
        field = self.call("Runtime.evaluate", expression="document.querySelector('input[type=file]')")["result"]["objectId"]
        self.call("DOM.setFileInputFiles", files=[str(path)], objectId=field)

    def save_screenshot(self, path):
        picture = self.call("Page.captureScreenshot", format="png")["data"]
        with open(path, "wb") as file:
            file.write(base64.b64decode(picture))
