set -e
b=/bin/busybox
$b mkdir -p /www/cgi-bin
echo "$NAME on $($b hostname)" >/www/index.html

cat_to() { $b cat >"$1" && $b chmod +x "$1"; }

cat_to /www/cgi-bin/upstream <<'END'
#!/bin/busybox sh
printf 'Content-Type: text/plain\r\n\r\n'
/bin/busybox timeout 5 /bin/busybox wget -q -O - "$UPSTREAM" 2>&1
END

$b httpd -f -p 8080 -h /www &
trap 'kill $!; exit 0' TERM
wait
