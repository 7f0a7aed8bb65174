// Custom resources on the CDK's own handlers.
const { App, CfnOutput, CustomResource, Duration, Stack } = require('aws-cdk-lib');
const lambda = require('aws-cdk-lib/aws-lambda');
const custom = require('aws-cdk-lib/custom-resources');

const stack = new Stack(new App(), 'Providers');
const onEventHandler = new lambda.Function(stack, 'Doubler', {
  runtime: lambda.Runtime.NODEJS_24_X,
  handler: 'index.handler',
  timeout: Duration.minutes(1),
  code: lambda.Code.fromInline('exports.handler = async (event) => ({ Data: { Twice: 2 * event.ResourceProperties.Of } })'),
});
const { serviceToken } = new custom.Provider(stack, 'Provider', { onEventHandler });
const identity = new custom.AwsCustomResource(stack, 'Identity', {
  onCreate: { service: 'STS', action: 'getCallerIdentity', physicalResourceId: custom.PhysicalResourceId.of('id') },
  policy: custom.AwsCustomResourcePolicy.fromSdkCalls({ resources: ['*'] }),
  installLatestAwsSdk: false,
});
new CfnOutput(stack, 'Twice', { value: new CustomResource(stack, 'Doubled', { serviceToken, properties: { Of: 21 } }).getAttString('Twice') });
new CfnOutput(stack, 'Account', { value: identity.getResponseField('Account') });
