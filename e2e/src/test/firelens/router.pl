# Stands in for Fluent Bit: prints its configuration, then each message of the forward protocol.
$| = 1;
$SIG{TERM} = sub { exit 0 };
for my $path ('/fluent-bit/etc/fluent-bit.conf', '/fluent-bit/etc/external.conf') {
    open(my $file, '<', $path) or next;
    print <$file>;
}
print "secret=$ENV{apikey_1}\n";

# Like a real router, it listens only some time after its container has started.
sleep 1;
my $path = '/var/run/fluent.sock';
unlink $path;
socket(my $server, 1, 1, 0) or die "socket: $!";    # AF_UNIX, SOCK_STREAM
bind($server, pack('S Z*', 1, $path)) or die "bind: $!";
listen($server, 8) or die "listen: $!";

my $bytes;
sub take { substr($bytes, 0, $_[0], '') }

# Decodes one MessagePack value; an EventTime becomes its seconds.
sub value {
    my $format = ord take(1);
    return { map { value() } 1 .. 2 * ($format & 15) } if $format >> 4 == 8;
    return [ map { value() } 1 .. ($format & 15) ] if $format >> 4 == 9;
    return take($format & 31) if $format >> 5 == 5;
    return take(unpack 'N', take(4)) if $format == 0xdb || $format == 0xc6;
    return unpack('x N', take(9)) if $format == 0xd7;
    die "unexpected format $format";
}

# As if its buffer were full, it reads the first batch and drops it.
my $full = 1;
while (accept(my $client, $server)) {
    $bytes = do { local $/; <$client> };
    unless ($full) {
        my ($tag, $entries, $options) = @{ value() };
        $bytes = $entries;
        while (length $bytes) {
            my ($seconds, $record) = @{ value() };
            die "wrong time $seconds" if abs(time - $seconds) > 600;
            print "record $tag $record->{source} $record->{log}\n";
        }
        syswrite($client, pack('C C a3 C C/a', 0x81, 0xa3, 'ack', 0xd9, $options->{chunk}));
    }
    $full = 0;
    close $client;
}
