# A worker. Lines that begin with "#" and a name are settings with their default or an example. A
# variable GANTRY_... of the environment wins over its setting: GANTRY_DATA_DIR over data-dir. What
# is wrong is told at the start, all of it at once.

# Nodes of the control plane; any one will do, with more it goes on when one is away.
endpoints:
  - http://10.0.0.1:8700
  - http://10.0.0.2:8700
  - http://10.0.0.3:8700

# For https:// endpoints: the certificate authority that "gantry tls ca" prints, trusted in addition
# to the public ones. Default: the file that AWS_CA_BUNDLE names.
#ca-file: /etc/gantry/ca.pem

# Name or ARN of the cluster to join. The worker creates "default" if it is missing, no other.
#cluster: default

# What it remembers of its tasks, and its identity; for this worker alone.
data-dir: /var/lib/gantry/worker

# A file with a key pair, as nodes write it; read again when it changes.
credentials-file: /etc/gantry/credentials

# The key pair itself, instead of a file; rather as variables of the environment.
#access-key-id: AKIA...
#secret-access-key: ...

# Region that the worker is in, and the zone over which services are spread.
#region: us-east-1
#zone: us-east-1a

# What kind of machine this is, for placement constraints (attribute ecs.instance-type).
#instance-type: rack-server

# The capacity provider that this machine belongs to, or FARGATE or FARGATE_SPOT to serve nothing
# else; and whether its capacity is on-demand or spot. A machine that says neither serves all.
#capacity-provider: rack-servers
#capacity-type: on-demand

# docker (also Podman), process for plain processes, or auto: docker if it answers.
#engine: auto

# For placement constraints: name=value.
#attributes:
#  - rack=r1

# CPU units (1,024 a core) and MiB that tasks may have; otherwise all that the machine has.
#cpu: 2048
#memory: 4096

# MiB of the machine's memory that tasks may not have; counts if memory is not set.
#reserved-memory: 0

# Who may call the ports of tasks in network mode bridge or host, besides the installation.
#host-port-ranges: [192.168.1.0/24]

# Ports that tasks may not have: 22 or 53/udp.
#reserved-ports:
#  - 22

# Ids of GPUs that tasks may have; otherwise those that NVIDIA's driver tells.
#gpus:
#  - GPU-00000000-0000-0000-0000-000000000000

# Between SIGTERM and SIGKILL, for containers whose definition does not say.
#stop-timeout: 30s

# From the end of a task to the removal of its containers.
#cleanup-wait: 3h

# Where Prometheus reads the usage of containers. Outside the loopback, it needs a token.
#metrics-address: 127.0.0.1:8704
#metrics-token: secret

# Where containers ask for metadata, statistics and credentials: on this port of the bridge's
# gateway, 0 for nowhere, and, as root, at 169.254.170.2, which SDKs expect.
#metadata-port: 51679
#link-local-endpoint: true
# Where workers of the same machine find each other, to share that address.
#endpoint-dir: /run/gantry/endpoints

# Network mode awsvpc, which Fargate needs: disabled (the default), enforced, emulated, or auto.
# Other workers reach this one at the tunnel's address and UDP port. Tasks get public addresses
# from the range. See docs/networking/networking.md.
#awsvpc: enforced
#tunnel-address: 192.168.1.11
#tunnel-port: 8703
#tunnel-mtu: 1500
#public-range: 192.168.1.192/28

# Free addresses of the LAN for load balancers, the same on all its workers; needs keepalived.
#balancer-range: 192.168.1.224/28

# Addresses of this machine for internet-facing load balancers; PUBLIC=LOCAL behind NAT.
#balancer-addresses: 203.0.113.5, 2001:db8::5

# An address of this machine, with an optional port, at which it answers for public DNS zones.
#dns-listener: 192.168.1.10

# What the worker runs, told on localhost; 0 for nowhere.
#introspection-port: 51678

# default: pull, and make do with what is there if that fails; always: pull or fail;
# once: pull what was not pulled before; prefer-cached: pull what is not there;
# prefer-local: as default, but do not pull what was built or loaded on this machine.
#image-pull-behavior: default

# A pull ends without any progress for so long, and after so long in all.
#image-pull-inactivity-timeout: 1m
#image-pull-timeout: 2h

# Pulls at the same time, and attempts while errors look as if they could pass.
#image-pulls: 4
#image-pull-attempts: 5

# Images that this worker pulled and nothing uses are removed: how often it looks (0s for never),
# from which age on, how many at a time, and which ones to keep.
#image-cleanup-interval: 30m
#image-minimum-cleanup-age: 1h
#images-deleted-per-cycle: 5
#image-cleanup-exclude:
#  - registry.example.com/base:1

# Logins of registries that every task may use, in the form of Amazon's agent: docker or dockercfg.
#engine-auth-type: docker
#engine-auth-data: '{"registry.example.com":{"username":"me","password":"secret"}}'

# A file of "docker login" or "podman login" whose logins every task may use; none if not set.
#engine-auth-file: /etc/gantry/registries/config.json

# Whether every task may get images, secrets and environment files with this machine's AWS credentials.
#share-aws-credentials: false

# Registries whose images are pulled from a mirror first, as REGISTRY=MIRROR.
#registry-mirrors: [docker.io=harbor.example.com/hub]

# Where passwords of registries and environment files come from, if not from AWS.
#secrets-manager-endpoint: https://secretsmanager.us-east-1.amazonaws.com
#ecr-endpoint: https://api.ecr.us-east-1.amazonaws.com
#s3-endpoint: https://s3.us-east-1.amazonaws.com

# Directories of this machine below which environment files may be read; none if not set.
#environment-files-dir:
#  - /etc/gantry/environment

# Where the file system that all workers share is mounted, for EFS volumes; none if not set.
# It counts as mounted while it has a file named .gantry-efs, which you create once.
# A file named .gantry-efs-encrypted beside it declares that its disks and traffic are encrypted.
#efs-dir: /mnt/efs

# Where EBS volumes are kept; default: volumes in data-dir. Unless that is on XFS or Btrfs, a snapshot
# needs space for a copy of the volume's data. A snapshot that blocks writes for the limit fails.
#volume-dir: /var/lib/gantry/worker/volumes
#volume-freeze-limit: 30s

# Keeps new volumes in an RBD pool, so that they outlive this machine. Set both or neither.
#ceph-config: /etc/ceph/gantry.conf
#ceph-pool: gantry

# trace, debug, info, warn or error
#log-level: info

# What tasks may have of this machine. A worker that forbids any of these needs Docker or Podman.
#allow-privileged: true
#allow-host-mounts: true
#allow-host-network: true
#allow-host-processes: true

# Whether an experiment may take this whole worker down.
#allow-worker-faults: true
