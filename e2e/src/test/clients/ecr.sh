#!/usr/bin/env bash
# The example of docs/storage/ecr.md. EcrIT checks that the page shows the part between the markers.
set -euo pipefail

# BEGIN
uri=$(aws ecr create-repository --repository-name shop/web --query repository.repositoryUri --output text)
aws ecr get-login-password | docker login --username AWS --password-stdin "${uri%%/*}"
docker build --tag "$uri:v1" .
docker push "$uri:v1"
aws ecr describe-images --repository-name shop/web
# END

# Workers share this engine, and must not find the image in it.
docker rmi "$uri:v1"
