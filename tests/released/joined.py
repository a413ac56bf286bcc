"""What a cluster that was joined by tokens needs to run in another directory, and in any year."""

import datetime
import pathlib

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

# Stands for the fixture's directory in the stored settings, whose paths are absolute.
STORED_DIRECTORY = "@DIRECTORY@"


def move_settings(directory: pathlib.Path, former: str, new: str) -> None:
    for path in directory.glob("*/quorate.toml"):
        path.write_text(path.read_text().replace(former, new))


def redate_authority(directory: pathlib.Path) -> None:
    """Changes only the dates of the CA. The nodes must renew their own certificates."""
    former = x509.load_pem_x509_certificate((directory / "n1/ca.crt").read_bytes())
    key = serialization.load_pem_private_key((directory / "n1/ca.key").read_bytes(), None)
    now, year = datetime.datetime.now(datetime.timezone.utc), datetime.timedelta(days=365)
    builder = x509.CertificateBuilder(former.issuer, former.subject, former.public_key(), former.serial_number,
                                      extensions=list(former.extensions))
    current = builder.not_valid_before(now - year).not_valid_after(now + 9 * year).sign(key, hashes.SHA256())
    for path in directory.glob("*/ca.crt"):
        path.write_bytes(current.public_bytes(serialization.Encoding.PEM))
