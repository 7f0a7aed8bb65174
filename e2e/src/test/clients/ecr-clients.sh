#!/usr/bin/env bash
# Pushes and pulls a multi-architecture image with Podman and skopeo, in the current directory.
set -euo pipefail

export HOME=$PWD REGISTRY_AUTH_FILE=$PWD/auth.json
mkdir -p .config/containers
echo '{"default": [{"type": "insecureAcceptAnything"}]}' >.config/containers/policy.json
run=$(mktemp -d)
trap 'rm -rf -- "$run"' EXIT
podman() {
    command podman --root "$PWD/storage" --runroot "$run" --tmpdir "$run/tmp" --storage-driver vfs \
        --cgroup-manager cgroupfs --events-backend none "$@"
}
create() {
    aws ecr create-repository --repository-name "$1" --query repository.repositoryUri --output text
}

first=$(create clients/podman)
second=$(create clients/skopeo)
endpoint=$(aws ecr get-authorization-token --query 'authorizationData[0].proxyEndpoint' --output text)
aws ecr get-login-password | podman login --tls-verify=false --username AWS --password-stdin "$endpoint"

podman manifest create list
for arch in amd64 arm64; do
    head -c 5000000 /dev/urandom >"$arch.bin"
    tar -cf "$arch.tar" "$arch.bin"
    podman import --quiet --arch "$arch" "$arch.tar" "localhost/image:$arch"
    podman manifest add list "containers-storage:localhost/image:$arch"
done
podman manifest push --tls-verify=false --all list "docker://$first:1"
podman rmi --all

skopeo copy --all --src-tls-verify=false "docker://$first:1" oci:layout:1
skopeo copy --all --dest-tls-verify=false oci:layout:1 "docker://$second:1"
podman pull --tls-verify=false --arch arm64 "$second:1"
podman save --format docker-dir --output saved "$second:1"
podman rmi --all
tar -xOf "$(find saved -size +1M)" arm64.bin | cmp - arm64.bin
echo identical
