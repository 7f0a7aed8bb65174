// Preloaded into the CDK: ends the process instead of connecting to anything but the loopback.
const net = require('node:net');

const connect = net.Socket.prototype.connect;
net.Socket.prototype.connect = function (...args) {
  const [first, second] = args.flat();
  const host = typeof first === 'object' ? first.host : second;
  if (typeof host === 'string' && !/^(localhost|127\.\d+\.\d+\.\d+|::1)$/.test(host)) {
    console.error(`The CDK tried to connect to ${host}.`);
    process.exit(97);
  }
  return connect.apply(this, args);
};
