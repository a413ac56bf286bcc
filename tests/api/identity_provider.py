"""An identity provider for tests: keys of every kind that sign tokens, and a web server that publishes them."""

import base64
import http.server
import json
import threading
import time

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed448, ed25519, padding, rsa, utils

ISSUER, AUDIENCE = "https://id.example", "quorate"
CURVES = {"P-256": ec.SECP256R1, "P-384": ec.SECP384R1, "P-521": ec.SECP521R1}
EDWARDS = {"Ed25519": ed25519.Ed25519PrivateKey, "Ed448": ed448.Ed448PrivateKey}
HASHES = {"256": hashes.SHA256, "384": hashes.SHA384, "512": hashes.SHA512}


def encode(data):
    if not isinstance(data, bytes):
        data = json.dumps(data).encode()
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Key:
    """`kind` is RSA or the name of a curve."""

    def __init__(self, kind, kid):
        self.kind, self.kid = kind, kid
        if kind == "RSA":
            self.private, self.algorithm = rsa.generate_private_key(65537, 2048), "RS256"
            modulus = self.private.public_key().public_numbers().n
            self.jwk = {"kty": "RSA", "e": "AQAB", "n": encode(modulus.to_bytes(256, "big"))}
        elif kind in CURVES:
            self.private = ec.generate_private_key(CURVES[kind]())
            self.algorithm = "ES" + kind[2:].replace("521", "512")
            self.size = (self.private.key_size + 7) // 8
            point = self.private.public_key().public_numbers()
            x, y = (encode(number.to_bytes(self.size, "big")) for number in (point.x, point.y))
            self.jwk = {"kty": "EC", "crv": kind, "x": x, "y": y}
        else:
            self.private, self.algorithm = EDWARDS[kind].generate(), "EdDSA"
            point = self.private.public_key().public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw)
            self.jwk = {"kty": "OKP", "crv": kind, "x": encode(point)}
        self.jwk["kid"] = kid

    @property
    def pem(self):
        form = serialization.PublicFormat.SubjectPublicKeyInfo
        return self.private.public_key().public_bytes(serialization.Encoding.PEM, form).decode()

    def signature(self, signed, algorithm):
        if self.kind in EDWARDS:
            return self.private.sign(signed)
        digest = HASHES.get(algorithm[2:], hashes.SHA256)()
        if self.kind in CURVES:
            numbers = utils.decode_dss_signature(self.private.sign(signed, ec.ECDSA(digest)))
            return b"".join(number.to_bytes(self.size, "big") for number in numbers)
        is_pss = algorithm.startswith("PS")
        scheme = padding.PSS(padding.MGF1(digest), digest.digest_size) if is_pss else padding.PKCS1v15()
        return self.private.sign(signed, scheme, digest)

    def sign(self, claims, **header):
        """Members that are None are left out."""
        header = {"alg": self.algorithm, "kid": self.kid, "typ": "JWT", **header}
        parts = ({name: value for name, value in part.items() if value is not None} for part in (header, claims))
        signed = ".".join(map(encode, parts))
        return signed + "." + encode(self.signature(signed.encode(), header["alg"]))

    def token(self, header=None, **claims):
        usual = {"iss": ISSUER, "aud": AUDIENCE, "sub": "ada", "exp": int(time.time()) + 3600}
        return self.sign({**usual, **claims}, **(header or {}))


class KeyServer(http.server.ThreadingHTTPServer):
    """Publishes `keys` at `url`, and counts the requests."""

    def __init__(self, keys):
        super().__init__(("127.0.0.1", 0), KeyHandler)
        self.keys, self.requests = keys, 0
        self.url = f"http://127.0.0.1:{self.server_port}/.well-known/jwks.json"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class KeyHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.requests += 1
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"keys": self.server.keys}).encode())

    def log_message(self, *_):
        pass
