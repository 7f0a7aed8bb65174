"""Derives schemas.txt from the npm package @aws-cdk/aws-service-spec.

usage: derive_schemas.py <unpacked package> <schemas.txt> [type to add ...]

Review the difference after an upgrade: a type must set a new attribute, and accepted templates
must neither need a new property nor replace their resources.
"""

import gzip
import json
import sys
from pathlib import Path

HEADER = """\
# Derived by derive_schemas.py from @aws-cdk/aws-service-spec {version}
# (https://github.com/cdklabs/awscdk-service-spec, Apache-2.0).
# Type, then its properties: ! if required, ~ if a change always replaces the resource. After @ an
# attribute; nested ones are left out.
"""


def line(resource: dict) -> str:
    properties = [
        name + "!" * bool(rules.get("required")) + "~" * (rules.get("causesReplacement") == "yes")
        for name, rules in sorted(resource["properties"].items())
    ]
    attributes = ["@" + name for name in sorted(resource["attributes"]) if "." not in name]
    return " ".join([resource["cloudFormationType"], *properties, *attributes]) + "\n"


def main(package: Path, target: Path, added: list[str]) -> None:
    database = json.loads(gzip.decompress((package / "db.json.gz").read_bytes()))
    resources = {each["cloudFormationType"]: each for each in database["schema"]["resource"]["entities"]}
    present = [word for word in target.read_text().split() if word.startswith("AWS::")]
    version = json.loads((package / "package.json").read_text())["version"]
    lines = [line(resources[name]) for name in sorted({*present, *added})]
    target.write_text(HEADER.format(version=version) + "".join(lines))


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3:])
