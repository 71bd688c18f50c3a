import {
  makeIPAMConfig,
  makeIPAMOptions,
  makeNetwork,
  makeNetworkSpec,
  type Driver,
  type IPAMConfig,
  type IPAMOptions,
  type Network,
  type NetworkSpec,
} from "../../model/generated/types.ts";
import { driver } from "./driver-json.ts";
import {
  HIDDEN,
  always,
  mapped,
  named,
  omitEmpty,
  record,
  type JsonCodec,
} from "./codec/json-codec.ts";
import {
  NO_ANNOTATIONS,
  annotationsFields,
  annotationsOf,
  annotationsShape,
  metaFields,
  metaOf,
  metaShape,
  type AnnotationsShape,
  type MetaShape,
} from "./meta-json.ts";
import { flag, listOf, text } from "./codec/values.ts";

const NO_DRIVER: Driver = { name: "", options: {} };

interface IpamShape {
  readonly driver: Driver;
  readonly configs: readonly IPAMConfig[];
}

const ipam: JsonCodec<IPAMOptions> = named(
  "IPAMOptions",
  mapped(
    record<IpamShape>((fields) => ({ driver: NO_DRIVER, configs: [], ...fields }), {
      driver: always("Driver", driver),
      configs: omitEmpty(
        "Configs",
        listOf(
          record(makeIPAMConfig, {
            subnet: omitEmpty("Subnet", text),
            range: omitEmpty("Range", text),
            gateway: omitEmpty("Gateway", text),
            family: HIDDEN,
            reserved: HIDDEN,
          }),
        ),
      ),
    }),
    (shape) => makeIPAMOptions(shape),
    ({ driver: ipamDriver = NO_DRIVER, configs }) => ({ driver: ipamDriver, configs }),
  ),
);

interface NetworkSpecShape extends AnnotationsShape {
  readonly driverConfig?: Driver | undefined;
  readonly ipv6Enabled: boolean;
  readonly internal: boolean;
  readonly attachable: boolean;
  readonly ingress: boolean;
  readonly ipam?: IPAMOptions | undefined;
  readonly configFrom?: { readonly network: string } | undefined;
  readonly scope: string;
}

const networkSpec: JsonCodec<NetworkSpec> = mapped(
  record<NetworkSpecShape>(
    (fields) => ({
      ...NO_ANNOTATIONS,
      ipv6Enabled: false,
      internal: false,
      attachable: false,
      ingress: false,
      scope: "",
      ...fields,
    }),
    {
      ...annotationsFields,
      driverConfig: omitEmpty("DriverConfiguration", driver),
      ipv6Enabled: omitEmpty("IPv6Enabled", flag),
      internal: omitEmpty("Internal", flag),
      attachable: omitEmpty("Attachable", flag),
      ingress: omitEmpty("Ingress", flag),
      ipam: omitEmpty("IPAMOptions", ipam),
      configFrom: omitEmpty(
        "ConfigFrom",
        record<{ readonly network: string }>((fields) => ({ network: "", ...fields }), {
          network: always("Network", text),
        }),
      ),
      scope: omitEmpty("Scope", text),
    },
  ),
  ({ name, labels, configFrom, scope: _always, ...shape }) =>
    makeNetworkSpec({
      annotations: annotationsOf({ name, labels }),
      ...shape,
      network: configFrom?.network,
    }),
  ({ annotations, network, ...spec }) => ({
    ...annotationsShape(annotations),
    driverConfig: spec.driverConfig,
    ipv6Enabled: spec.ipv6Enabled,
    internal: spec.internal,
    attachable: spec.attachable,
    ingress: spec.ingress,
    ipam: spec.ipam,
    configFrom: network === undefined ? undefined : { network },
    scope: "swarm",
  }),
);

interface NetworkShape extends MetaShape {
  readonly id: string;
  readonly spec: NetworkSpec;
  readonly driverState: Driver;
  readonly ipam?: IPAMOptions | undefined;
}

/** Network as embedded in a task's attachments. `docker network` uses a different format. */
export const network: JsonCodec<Network> = named(
  "AttachedNetwork",
  mapped(
    record<NetworkShape>(
      (fields) => ({
        id: "",
        ...metaShape(undefined),
        spec: makeNetworkSpec(),
        driverState: NO_DRIVER,
        ...fields,
      }),
      {
        id: omitEmpty("ID", text),
        ...metaFields,
        spec: always("Spec", networkSpec),
        driverState: always("DriverState", driver),
        ipam: omitEmpty("IPAMOptions", ipam),
      },
    ),
    ({ id, spec, driverState, ipam: addresses, ...meta }) =>
      makeNetwork({ id, meta: metaOf(meta), spec, driverState, ipam: addresses }),
    ({ id, meta, spec, driverState = NO_DRIVER, ipam: addresses }) => ({
      id,
      ...metaShape(meta),
      spec,
      driverState,
      ipam: addresses,
    }),
  ),
);
