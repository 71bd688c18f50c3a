/** grpc-js with the internals that `src/rpc/client` patches. Both must come from the same copy. */
export * from "@grpc/grpc-js";
export { Http2SubchannelCall } from "@grpc/grpc-js/build/src/subchannel-call.js";
export { Http2SubchannelConnector } from "@grpc/grpc-js/build/src/transport.js";
