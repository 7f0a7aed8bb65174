#!/usr/bin/env bash
# Builds the stand-in router's image, and creates the role, secret and S3 object that FirelensIT uses.
set -euo pipefail

mapfile -t libraries < <(ldd /usr/bin/perl | grep -o '/[^ ]*')
tar -ch /usr/bin/perl "${libraries[@]}" -C "$(dirname -- "$0")" router.pl |
    docker import --change 'CMD ["/usr/bin/perl", "/router.pl"]' - gantry-test/router:1

aws iam create-role --role-name firelens --assume-role-policy-document \
    '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"Service":"ecs-tasks.amazonaws.com"},"Action":"sts:AssumeRole"}]}'
aws iam put-role-policy --role-name firelens --policy-name read --policy-document \
    '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["ssm:GetParameters","s3:GetObject"],"Resource":"*"}]}'
aws ssm put-parameter --name /firelens/key --type SecureString --value hunter2
aws s3 mb s3://firelens-config
printf '\xef\xbb\xbf[SERVICE]\r\n    Flush 1\r\n' | aws s3 cp - s3://firelens-config/extra.conf
