# shellcheck shell=sh
# Answers each request with the name of the site and the address of the client.
set -e
mkdir -p www/cgi-bin
cat >www/cgi-bin/index.cgi <<'PAGE'
#!/bin/sh
printf 'Content-Type: text/plain\r\n\r\n%s greets %s\n' "$SITE" "$HTTP_X_FORWARDED_FOR"
PAGE
chmod +x www/cgi-bin/index.cgi
exec busybox httpd -f -p 8080 -h www
