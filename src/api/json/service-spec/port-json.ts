import {
  EndpointSpec_ResolutionMode,
  PortConfig_Protocol,
  PortConfig_PublishMode,
  makeEndpointSpec,
  makePortConfig,
  type EndpointSpec,
  type PortConfig,
} from "../../../model/generated/types.ts";
import { named, omitEmpty, record, type JsonCodec } from "../codec/json-codec.ts";
import { choice, listOf, text, uint32 } from "../codec/values.ts";

// As in Docker, unknown values silently fall back to TCP and ingress.
const protocol = choice(
  {
    tcp: PortConfig_Protocol.TCP,
    udp: PortConfig_Protocol.UDP,
    sctp: PortConfig_Protocol.SCTP,
  },
  { unknown: PortConfig_Protocol.TCP, caseless: true },
);

const publishMode = choice(
  { ingress: PortConfig_PublishMode.INGRESS, host: PortConfig_PublishMode.HOST },
  { unknown: PortConfig_PublishMode.INGRESS, caseless: true },
);

const resolutionMode = choice(
  { vip: EndpointSpec_ResolutionMode.VIP, dnsrr: EndpointSpec_ResolutionMode.DNSRR },
  {
    empty: EndpointSpec_ResolutionMode.VIP,
    unknown: (word) => `invalid resolution mode: ${JSON.stringify(word)}`,
  },
);

export const portConfig: JsonCodec<PortConfig> = named(
  "PortConfig",
  record(makePortConfig, {
    name: omitEmpty("Name", text),
    protocol: omitEmpty("Protocol", protocol),
    targetPort: omitEmpty("TargetPort", uint32),
    publishedPort: omitEmpty("PublishedPort", uint32),
    publishMode: omitEmpty("PublishMode", publishMode),
  }),
);

export const endpointSpec: JsonCodec<EndpointSpec> = named(
  "EndpointSpec",
  record(makeEndpointSpec, {
    mode: omitEmpty("Mode", resolutionMode),
    ports: omitEmpty("Ports", listOf(portConfig)),
  }),
);
