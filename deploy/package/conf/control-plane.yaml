# A node of the control plane. Lines that begin with "#" and a name are settings with their default
# or an example. A variable GANTRY_... of the environment wins over its setting: GANTRY_DATA_DIR
# over data-dir. What is wrong is told at the start, all of it at once.

# This node; one of the peers. It never gets another name.
node-id: n1

# The nodes that found the control plane, the same list on each: id=host or id=host:port, the port
# being 8700 if it is left out. Later "gantry members" says who belongs to it. API and agents use the port, the replicated log the next one, and the live store the one after;
# only the first is for others than nodes. Hosts are addresses or names that all nodes resolve.
peers:
  - n1=10.0.0.1
  - n2=10.0.0.2
  - n3=10.0.0.3

# Instead of peers, for a node that is to be added to a control plane that is there: nodes to
# ask, and where this node itself is. It waits until "gantry members add" names it.
#join:
#  - 10.0.0.1:8700
#  - 10.0.0.2:8700
#address: 10.0.0.4:8700

# Log, snapshots and root key; for this node alone, on a disk that writes through.
data-dir: /var/lib/gantry/control-plane

# What must be free on its disk for the node to start. With less it hands leadership over, and with
# less than a quarter it stops until there is room again.
#min-free-space: 64m

# The silence after which the leader is replaced, and the time between its heartbeats. The same on all
# nodes. Raise the first if machines or the network stall for longer.
#election-timeout: 1s
#heartbeat-interval: 75ms

# The address to listen on; otherwise the host among the peers. 0.0.0.0 where that is a name that
# leads elsewhere, as behind NAT.
#listen: 10.0.0.1

# Where workers reach the installation; otherwise http://host:port of this node. Amazon's agent
# remembers it for 12 hours, so give it a name that outlives one node, such as a balancer's.
#public-url: http://10.0.0.1:8700

# Where workers reach this very node, for logs and commands; otherwise http://host:port.
#node-url: http://10.0.0.1:8700

# Home of the root key: both count when the cluster is founded, and never change.
#region: us-east-1
#account: '000000000000'

# sigv4, or none to serve requests that are not signed, which is for tests.
#auth: sigv4

# strict fails a task whose role does not exist, as AWS does. The same on all nodes.
#iam: lenient

# New load balancers get names in this domain. The same on all nodes.
#dns-domain: gantry.example.com

# The ACME authority that issues requested certificates, and the domains that each account may request
# from it. The same on all nodes. See docs/networking/acm.md.
#acme-directory: https://acme-v02.api.letsencrypt.org/directory
#acme-email: admin@example.com
#acme-domains: [example.com, 111122223333=example.org]

# For a company's authority: the roots of its TLS, and its external account binding.
#acme-ca-file: /etc/ssl/certs/ca-certificates.crt
#acme-eab-key-id: KEY_ID
#acme-eab-key-file: /etc/gantry/acme-eab-key

# The name server for the check before the authority is asked, if not the machine's.
#acme-resolver: 192.0.2.53

# Whether the SDKs of tasks with a role call Gantry: on in a new installation, off in an upgraded one.
#aws-endpoints: true

# Other images for databases and caches. The same on all nodes.
#engine-images: ["postgres:17=registry.example.com/postgres:17"]

# MiB of memory and GiB of storage for each engine of SQS. The same on all nodes.
#sqs-memory: 1024
#sqs-storage: 20

# A PostgreSQL that you run for SQS. The same on all nodes.
#sqs-database: postgresql://gantry:PASSWORD@db.example.com/queues?sslmode=require

# An ElasticMQ that an earlier release used, until its messages are imported. The same on all nodes.
#sqs-engine: https://queues.example.com:9324
#sqs-ca-file: /etc/ssl/certs/ca-certificates.crt

# The engine of DynamoDB, which you run. The same on all nodes.
#dynamodb-engine: https://tables.example.com:8000
#dynamodb-region: us-east-1
#dynamodb-access-key-id: KEY
#dynamodb-secret-access-key: SECRET
#dynamodb-ca-file: /etc/ssl/certs/ca-certificates.crt

# Stacks do not create resources of these types. The same on all nodes.
#skipped-resource-types: ["AWS::CloudFront::*", "AWS::WAFv2::*"]

# Where Auto Scaling groups get machines: exec runs your script, none has no machines. The same on
# all nodes. See docs/workloads/cluster-autoscaling.md.
#machine-provider: exec
#machine-script: /etc/gantry/machine.sh
#machine-script-timeout: 5m
#machine-join-timeout: 10m
#max-machines: 100

# The home of the installation, for the provider local. "gantry up" sets it for its nodes.
#local-home: ~/.gantry

# The key pair that may do everything. If it is there when the cluster is founded, it is read
# ([default], aws_access_key_id = ..., aws_secret_access_key = ...); every node writes it otherwise.
#root-credentials: /var/lib/gantry/control-plane/root-credentials

# How long stopped tasks can still be described, from 1h to 30d; the same on all nodes.
#stopped-task-retention: 1h

# How long this node keeps events, from 10m to 90d, and how much of its disk they may take; and how
# long it keeps records of the calls that it has answered.
#event-retention: 7d
#event-space: 1g
#audit-retention: 90d

# How much the compressed events of CloudWatch Logs may take, and an S3-compatible bucket to keep
# them in instead of the nodes' disks. The same on all nodes. The default quota is a tenth of the
# disk, from 10g to 100g.
#log-quota: 10g

# How much images, S3 objects and volume snapshots may take. No limit with object-store.
#object-quota: 50g
#object-store: https://s3.example.com/bucket/prefix
#object-store-region: us-east-1
#object-store-access-key: KEY
#object-store-secret-key: SECRET

# How often the control plane is backed up to the object store (never without object-store), and how
# long backups are kept. The same on all nodes. See docs/operations/disaster-recovery.md.
#backup-interval: 6h
#backup-retention: 7d

# Limits; see docs/limits.md. The first four follow the heap; these are their values for 512 MiB.
# Give all nodes the same state-budget.
#request-budget: 32m
#max-connections: 4096
#max-websockets: 32768
#state-budget: 128m
#request-timeout: 60s
#quotas: [clusters=10000, regions=50]
#outbound-allow: [10.8.0.0/16]
#outbound-deny: [10.0.0.0/8]
#outbound-max-response: 64k
#outbound-max-calls: 512

# Workers that are silent: from 5s to 10m until one counts as disconnected; from 10s to 24h, or
# never, until it counts as lost and its service tasks are replaced.
# The same on all nodes; the tag gantry:lost-after of a cluster or service wins. Tasks on Amazon's
# agent are never lost.
#worker-disconnected-after: 15s
#worker-lost-after: 60s

# Which service tasks stop when their worker cannot reach a quorum: auto, those of which a second
# copy would be wrong, or all. The same on all nodes; the tag gantry:fencing overrides it.
#fencing: auto
# Not set by default. A task that asks for one of these guarantees is placed only on a worker that
# enforces it. The same on all nodes.
#required-guarantees: [volume-encryption, ephemeral-storage, traffic-encryption]

# Whether workers encrypt the traffic of awsvpc tasks with WireGuard. gantry init sets it. A node that
# does not set it keeps the installation's choice; those that do must agree.
#traffic-encryption: true

# Addresses of life-cycle hooks of deployments that name a function: its name=where it is asked.
# The same on all nodes.
#functions:
#  - approve=http://10.0.0.9:8080/approve

# "aws" makes deployments, load balancers and autoscaling wait for AWS's timers. The same on all nodes.
#timing: fast

# The same for target tracking alone, which then waits for 3 and 15 one-minute datapoints. The default is that of timing.
#scaling-timing: fast

# The Prometheus that answers the PromQL queries of alarms and scaling policies, and the accounts
# besides the installation's own that may query it. The same on all nodes.
#prometheus-url: http://10.0.0.9:9090
#prometheus-accounts:
#  - "111122223333"

# Limits on requests, for those who test clients: off, ecs as in ECS, ecs*0.1 for a tenth of that, and
# own figures for a class of operations, as class=burst/second. The same on all nodes.
#throttling: [ecs, service-modify=10/1]

# Further names and addresses under which clients reach this node, for the certificate that it
# issues itself. Its own address and the hosts of public-url and node-url are always included.
#tls-names: [ecs.example.com, 10.0.0.100]

# Your own certificate for the API, with its chain, and its key without a passphrase, in PEM. Changed
# files are used within 5 s; invalid ones are ignored and reported.
#tls-cert-file: /etc/gantry/fullchain.pem
#tls-key-file: /etc/gantry/privkey.pem

# Makes /metrics and /status require "Authorization: Bearer TOKEN". The same on all nodes.
#status-token: a-long-random-string

# trace, debug, info, warn or error
#log-level: info
