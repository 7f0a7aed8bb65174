# Resources that LongevityTest adds to the example web stack.
Certificate:
  Type: AWS::CertificateManager::Certificate
  Properties: {DomainName: web.example.test, ValidationMethod: DNS}
SecureListener:
  Type: AWS::ElasticLoadBalancingV2::Listener
  Properties:
    LoadBalancerArn: !Ref LoadBalancer
    Protocol: HTTPS
    Port: 443
    Certificates: [{CertificateArn: !Ref Certificate}]
    DefaultActions: [{Type: forward, TargetGroupArn: !Ref TargetGroup}]
Repository:
  Type: AWS::ECR::Repository
  Properties:
    RepositoryName: web
    LifecyclePolicy:
      LifecyclePolicyText: >-
        {"rules": [{"rulePriority": 1, "action": {"type": "expire"},
        "selection": {"tagStatus": "any", "countType": "imageCountMoreThan", "countNumber": 10}}]}
Artifacts:
  Type: AWS::S3::Bucket
  Properties:
    BucketName: artifacts
    VersioningConfiguration: {Status: Enabled}
    LifecycleConfiguration:
      Rules: [{Status: Enabled, NoncurrentVersionExpiration: {NoncurrentDays: 14}}]
Errors:
  Type: AWS::Logs::MetricFilter
  Properties:
    LogGroupName: !Ref LogGroup
    FilterPattern: started
    MetricTransformations: [{MetricNamespace: Web, MetricName: Starts, MetricValue: "1"}]
Topic:
  Type: AWS::SNS::Topic
Alarm:
  Type: AWS::CloudWatch::Alarm
  Properties:
    AlarmName: load
    Namespace: Web
    MetricName: Load
    Statistic: Maximum
    Period: 10
    EvaluationPeriods: 1
    Threshold: 50
    ComparisonOperator: GreaterThanThreshold
    TreatMissingData: notBreaching
    AlarmActions: [!Ref Topic, !Ref ScaleOut]
AlarmRule:
  Type: AWS::Events::Rule
  Properties:
    EventPattern: {source: [aws.cloudwatch], detail: {state: {value: [ALARM]}}}
    Targets: [{Id: notify, Arn: !Sub "arn:aws:lambda:${AWS::Region}:${AWS::AccountId}:function:notify"}]
DeploymentRule:
  Type: AWS::Events::Rule
  Properties:
    EventPattern: {source: [aws.ecs], detail-type: [ECS Deployment State Change]}
    Targets: [{Id: topic, Arn: !Ref Topic}]
Scaling:
  Type: AWS::ApplicationAutoScaling::ScalableTarget
  Properties:
    ResourceId: !Sub service/${Cluster}/${Service.Name}
    ServiceNamespace: ecs
    ScalableDimension: ecs:service:DesiredCount
    MinCapacity: 2
    MaxCapacity: 3
    ScheduledActions:
      - {ScheduledActionName: night, Schedule: "cron(0 16 * * ? *)", ScalableTargetAction: {MinCapacity: 2, MaxCapacity: 2}}
      - {ScheduledActionName: day, Schedule: "cron(0 4 * * ? *)", ScalableTargetAction: {MinCapacity: 2, MaxCapacity: 3}}
ScaleOut:
  Type: AWS::ApplicationAutoScaling::ScalingPolicy
  Properties:
    PolicyName: out
    PolicyType: StepScaling
    ScalingTargetId: !Ref Scaling
    StepScalingPolicyConfiguration:
      AdjustmentType: ChangeInCapacity
      StepAdjustments: [{MetricIntervalLowerBound: 0, ScalingAdjustment: 1}]
Nightly:
  Type: AWS::Scheduler::Schedule
  Properties:
    ScheduleExpression: cron(0 17 * * ? *)
    FlexibleTimeWindow: {Mode: "OFF"}
    Target:
      Arn: !GetAtt Cluster.Arn
      RoleArn: !Sub arn:aws:iam::${AWS::AccountId}:role/scheduler
      EcsParameters:
        TaskDefinitionArn: !Ref TaskDefinition
        LaunchType: FARGATE
        NetworkConfiguration: {AwsvpcConfiguration: {Subnets: [!Ref PrivateSubnetA]}}
Files:
  Type: AWS::EFS::FileSystem
  Properties: {BackupPolicy: {Status: ENABLED}}
DeployPolicy:
  Type: AWS::IAM::ManagedPolicy
  Properties:
    Roles: [!Ref TaskRole]
    PolicyDocument:
      Version: "2012-10-17"
      Statement: [{Sid: !Sub "Release${Release}", Effect: Allow, Action: "ssm:GetParameter", Resource: "*"}]
Hosts:
  Type: AWS::EC2::LaunchTemplate
  Properties: {LaunchTemplateData: {InstanceType: t3.small}}
Batch:
  Type: AWS::AutoScaling::AutoScalingGroup
  Properties:
    AutoScalingGroupName: batch
    MinSize: "0"
    MaxSize: "1"
    VPCZoneIdentifier: [!Ref PrivateSubnetA]
    LaunchTemplate: {LaunchTemplateId: !Ref Hosts, Version: !GetAtt Hosts.LatestVersionNumber}
