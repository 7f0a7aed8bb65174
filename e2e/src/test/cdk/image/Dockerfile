FROM scratch
COPY busybox /bin/busybox
COPY index.html /www/
STOPSIGNAL SIGKILL
CMD ["/bin/busybox", "httpd", "-f", "-p", "8080", "-h", "/www"]
