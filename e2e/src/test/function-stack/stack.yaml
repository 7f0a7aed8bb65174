Parameters:
  Role: {Type: String}
  Number: {Type: Number}
Resources:
  Queue: {Type: AWS::SQS::Queue, Properties: {FifoQueue: true, DelaySeconds: !Ref Number}}
  Table:
    Type: AWS::DynamoDB::Table
    Properties:
      KeySchema: [{AttributeName: id, KeyType: HASH}]
      AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
      ProvisionedThroughput: {ReadCapacityUnits: !Ref Number, WriteCapacityUnits: 1}
  Function:
    Type: AWS::Lambda::Function
    Properties:
      Role: !Ref Role
      Runtime: nodejs24.x
      Handler: index.handler
      Timeout: 30
      Environment: {Variables: {NUMBER: !Ref Number}}
      Code:
        ZipFile: !Sub |
          const response = require('cfn-response');
          exports.handler = async (event, context) =>
            response.send(event, context, response.SUCCESS, {Cube: event.ResourceProperties.Of * process.env.NUMBER * ${Number}}, 'cube');
  Version: {Type: AWS::Lambda::Version, Properties: {FunctionName: !Ref Function}}
  Alias: {Type: AWS::Lambda::Alias, Properties: {FunctionName: !Ref Function, Name: live, FunctionVersion: !GetAtt Version.Version}}
  Retries: {Type: AWS::Lambda::EventInvokeConfig, Properties: {FunctionName: !Ref Function, Qualifier: $LATEST, MaximumRetryAttempts: 0}}
  Mapping: {Type: AWS::Lambda::EventSourceMapping, Properties: {FunctionName: !Ref Alias, EventSourceArn: !GetAtt Queue.Arn, BatchSize: !Ref Number}}
  Cube: {Type: Custom::Cube, Properties: {ServiceToken: !GetAtt Function.Arn, Of: !Ref Number}}
Outputs:
  Cube: {Value: !GetAtt Cube.Cube}
