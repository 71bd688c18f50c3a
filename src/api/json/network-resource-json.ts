import {
  makeDriver,
  makeIPAMConfig,
  makeIPAMOptions,
  makeNetworkSpec,
  type Driver,
  type IPAMConfig,
  type Meta,
  type Network,
  type NetworkSpec,
} from "../../model/generated/types.ts";
import {
  HIDDEN,
  always,
  named,
  nullable,
  omitEmpty,
  record,
  type JsonCodec,
} from "./codec/json-codec.ts";
import { annotationsOf, metaFields, metaShape } from "./meta-json.ts";
import { flag, listOf, text, textMap } from "./codec/values.ts";
import { derivedSubnetOf } from "../../model/labels/derived-ipv6.ts";
import { ENABLE_IPV4_OPTION } from "../../model/overlay-options.ts";

// The format of `docker network`, which differs from that of task attachments. Source: Docker
// Engine API, Network and NetworkCreateRequest.

interface IpamShape {
  readonly driver: string;
  readonly options?: Readonly<Record<string, string>> | undefined;
  readonly configs: readonly IPAMConfig[];
}

const ipam: JsonCodec<IpamShape> = named(
  "IPAM",
  record<IpamShape>((fields) => ({ driver: "", configs: [], ...fields }), {
    driver: always("Driver", text),
    options: nullable("Options", textMap),
    configs: always(
      "Config",
      listOf(
        record(makeIPAMConfig, {
          subnet: omitEmpty("Subnet", text),
          range: omitEmpty("IPRange", text),
          gateway: omitEmpty("Gateway", text),
          reserved: omitEmpty("AuxiliaryAddresses", textMap),
          family: HIDDEN,
        }),
      ),
    ),
  }),
);

const configFrom = record<{ readonly network: string }>((fields) => ({ network: "", ...fields }), {
  network: always("Network", text),
});

export interface NetworkCreateRequest {
  readonly name: string;
  readonly driver: string;
  readonly scope: string;
  readonly enableIpv4?: boolean | undefined;
  readonly enableIpv6: boolean;
  readonly ipam?: IpamShape | undefined;
  readonly internal: boolean;
  readonly attachable: boolean;
  readonly ingress: boolean;
  readonly configOnly: boolean;
  readonly configFrom?: { readonly network: string } | undefined;
  readonly options: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
}

export const networkCreateRequest: JsonCodec<NetworkCreateRequest> = named(
  "NetworkCreateRequest",
  record<NetworkCreateRequest>(
    (fields) => ({
      name: "",
      driver: "",
      scope: "",
      enableIpv6: false,
      internal: false,
      attachable: false,
      ingress: false,
      configOnly: false,
      options: {},
      labels: {},
      ...fields,
    }),
    {
      name: always("Name", text),
      driver: always("Driver", text),
      scope: omitEmpty("Scope", text),
      enableIpv4: omitEmpty("EnableIPv4", flag),
      enableIpv6: omitEmpty("EnableIPv6", flag),
      ipam: omitEmpty("IPAM", ipam),
      internal: omitEmpty("Internal", flag),
      attachable: omitEmpty("Attachable", flag),
      ingress: omitEmpty("Ingress", flag),
      configOnly: omitEmpty("ConfigOnly", flag),
      configFrom: omitEmpty("ConfigFrom", configFrom),
      options: omitEmpty("Options", textMap),
      labels: omitEmpty("Labels", textMap),
    },
  ),
);

export function specOf(request: NetworkCreateRequest): NetworkSpec {
  const { name, labels, driver, enableIpv6, internal, attachable, ingress } = request;
  const options = {
    ...request.options,
    ...(request.enableIpv4 === false && { [ENABLE_IPV4_OPTION]: "false" }),
  };
  const from = request.configFrom?.network ?? "";
  return makeNetworkSpec({
    annotations: annotationsOf({ name, labels }),
    driverConfig: makeDriver({ name: driver === "" ? "overlay" : driver, options }),
    ipv6Enabled: enableIpv6,
    internal,
    attachable,
    ingress,
    ipam:
      request.ipam &&
      makeIPAMOptions({
        driver: makeDriver({ name: request.ipam.driver, options: request.ipam.options ?? {} }),
        configs: request.ipam.configs,
      }),
    ...(from === "" ? {} : { network: from }),
  });
}

interface ResourceShape extends NetworkCreateRequest {
  readonly id: string;
  readonly created: NonNullable<Meta["createdAt"]>;
  readonly ipam: IpamShape;
  readonly configFrom: { readonly network: string };
  readonly status?: Readonly<Record<string, string>> | undefined;
  readonly containers?: Readonly<Record<string, string>> | undefined;
}

/** Describes an object that the route adds after encoding. */
const anyObject: typeof textMap = { ...textMap, schema: () => ({ type: "object" }) };

const resource: JsonCodec<ResourceShape> = named(
  "Network",
  record<ResourceShape>((fields) => ({ ...shapeOf(undefined), ...fields }), {
    name: always("Name", text),
    id: always("Id", text),
    created: always("Created", metaFields.createdAt.form),
    scope: always("Scope", text),
    driver: always("Driver", text),
    enableIpv6: always("EnableIPv6", flag),
    ipam: always("IPAM", ipam),
    internal: always("Internal", flag),
    attachable: always("Attachable", flag),
    ingress: always("Ingress", flag),
    configFrom: always("ConfigFrom", configFrom),
    configOnly: always("ConfigOnly", flag),
    containers: nullable("Containers", anyObject),
    enableIpv4: omitEmpty("EnableIPv4", flag),
    status: omitEmpty("Status", anyObject),
    options: always("Options", textMap),
    labels: always("Labels", textMap),
  }),
);

export const networkDescription = resource.schema;

/** Docker adds this to any IPAM options. Skein also allocates addresses in order. */
const SERIAL = { "com.docker.network.ipam.serial": "true" };

function shapeOf(network: Network | undefined): ResourceShape {
  const { spec, ipam: allocation, driverState } = network ?? {};
  const driver: Driver = driverState ?? spec?.driverConfig ?? makeDriver();
  const options = allocation?.driver?.options ?? {};
  const derived = derivedSubnetOf(driverState);
  const configs = [
    ...(allocation?.configs ?? []),
    ...(derived === undefined ? [] : [makeIPAMConfig({ subnet: derived })]),
  ];
  return {
    name: spec?.annotations.name ?? "",
    id: network?.id ?? "",
    created: metaShape(network?.meta).createdAt,
    scope: "swarm",
    driver: driver.name,
    enableIpv6: spec?.ipv6Enabled === true || configs.some(({ subnet }) => subnet.includes(":")),
    ipam: {
      driver: allocation?.driver?.name ?? "",
      ...(Object.keys(options).length === 0 ? {} : { options: { ...SERIAL, ...options } }),
      configs,
    },
    internal: spec?.internal ?? false,
    attachable: spec?.attachable ?? false,
    ingress: spec?.ingress ?? false,
    configFrom: { network: spec?.network ?? "" },
    configOnly: false,
    options: driver.options,
    labels: spec?.annotations.labels ?? {},
  };
}

/** Formats a swarm network for `docker network`. */
export function networkResource(network: Network): Readonly<Record<string, unknown>> {
  return resource.write(shapeOf(network)) as Readonly<Record<string, unknown>>;
}
