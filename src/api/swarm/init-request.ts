import type { ClusterSpec, NodeSpec_Availability } from "../../model/generated/types.ts";
import { parseIpSubnet, isReservedIpv6 } from "../../model/ip-address.ts";
import { findLabelError } from "../../model/labels/schema/checks.ts";
import { DEFAULT_DATA_PATH_PORT } from "../../model/overlay-options.ts";
import { ApiError, badRequest } from "../api-error.ts";
import { isOlder, type ApiVersion } from "../../rpc/engine-api/version.ts";
import { omitEmpty, record, type JsonCodec } from "../json/codec/json-codec.ts";
import { mergedSpec, swarmSpec, type SwarmSpec } from "../json/swarm-json.ts";
import { choice, flag, listOf, text, uint32 } from "../json/codec/values.ts";
import type { ForcedChanges, InitRequest, JoinRequest } from "../node-control.ts";
import { AVAILABILITIES } from "../json/node-json.ts";

const IPV6_SUBNET_SIZE = 64;
const DEFAULT_SUBNET_SIZE = 24;
const DEFAULT_ADDRESS_POOL: readonly string[] = ["10.0.0.0/8"];
/** Each subnet reserves two addresses. Source: moby daemon/cluster/swarm.go. */
const MAX_SUBNET_SIZE = 29;

interface InitShape {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly dataPathAddr: string;
  readonly dataPathPort: number;
  readonly forceNewCluster: boolean;
  readonly spec: SwarmSpec;
  readonly autoLockManagers: boolean;
  readonly availability: NodeSpec_Availability;
  readonly defaultAddrPool: readonly string[];
  readonly subnetSize: number;
}

/** On init and join, Docker returns 500 for an unknown value. */
const availability = choice(AVAILABILITIES, {
  empty: AVAILABILITIES.active,
  unknown: (word) => {
    throw new ApiError(500, `invalid Availability: ${JSON.stringify(word)}`);
  },
  caseless: true,
});

const initShape: JsonCodec<InitShape> = record<InitShape>(
  (fields) => ({
    listenAddr: "",
    advertiseAddr: "",
    dataPathAddr: "",
    dataPathPort: 0,
    forceNewCluster: false,
    spec: {},
    autoLockManagers: false,
    availability: AVAILABILITIES.active,
    defaultAddrPool: [],
    subnetSize: 0,
    ...fields,
  }),
  {
    listenAddr: omitEmpty("ListenAddr", text),
    advertiseAddr: omitEmpty("AdvertiseAddr", text),
    dataPathAddr: omitEmpty("DataPathAddr", text),
    dataPathPort: omitEmpty("DataPathPort", uint32),
    forceNewCluster: omitEmpty("ForceNewCluster", flag),
    spec: omitEmpty("Spec", swarmSpec),
    autoLockManagers: omitEmpty("AutoLockManagers", flag),
    availability: omitEmpty("Availability", availability),
    defaultAddrPool: omitEmpty("DefaultAddrPool", listOf(text)),
    subnetSize: omitEmpty("SubnetSize", uint32),
  },
);

interface UnlockShape {
  readonly unlockKey: string;
}

const unlockShape: JsonCodec<UnlockShape> = record<UnlockShape>(
  (fields) => ({ unlockKey: "", ...fields }),
  { unlockKey: omitEmpty("UnlockKey", text) },
);

export const unlockBody = unlockShape.schema;

export function readUnlock(body: unknown): string {
  return unlockShape.read(body, "").unlockKey;
}

export const initBody = initShape.schema;

export function readInit(body: unknown, version: ApiVersion, defaults: ClusterSpec): InitRequest {
  const fields = initShape.read(body, "");
  const { spec } = fields;
  if (spec.name !== undefined && spec.name !== "" && spec.name !== "default") {
    badRequest('swarm spec must be named "default"');
  }
  const labelError = findLabelError("cluster", spec.labels ?? {});
  if (labelError !== undefined) badRequest(labelError);
  const autoLock = fields.autoLockManagers || spec.encryption?.autoLockManagers === true;
  // Clients send an empty map, which must not remove the default settings.
  const labels = { ...defaults.annotations.labels, ...spec.labels };
  const merged = mergedSpec(
    { ...spec, labels, encryption: { autoLockManagers: autoLock } },
    defaults,
  );
  const dataPathPort = isOlder(version, "1.40") ? 0 : fields.dataPathPort;
  const supportsPools = !isOlder(version, "1.39");
  return {
    listenAddress: fields.listenAddr,
    advertiseAddress: fields.advertiseAddr,
    availability: fields.availability,
    ...(fields.dataPathAddr !== "" && { dataPathAddress: fields.dataPathAddr }),
    forceNewCluster: fields.forceNewCluster,
    spec: merged,
    ...(fields.forceNewCluster && { changes: forcedChanges(body, fields, autoLock) }),
    dataPathPort: checkedDataPathPort(dataPathPort),
    ...checkedPool(
      supportsPools ? fields.defaultAddrPool : [],
      supportsPools ? fields.subnetSize : 0,
    ),
  };
}

/** `initShape` reads an empty availability as "active". */
const availabilityText = record<{ readonly word?: string }>((fields) => fields, {
  word: omitEmpty("Availability", text),
});

/** Clients send false or an empty value for every omitted flag, so those never clear a setting. */
function forcedChanges(body: unknown, fields: InitShape, autoLock: boolean): ForcedChanges {
  const { spec, dataPathPort, defaultAddrPool, subnetSize } = fields;
  const { externalCas = [] } = spec.caConfig ?? {};
  const patchOf = (current: ClusterSpec): SwarmSpec => ({
    ...spec,
    labels: { ...current.annotations.labels, ...spec.labels },
    caConfig: {
      ...spec.caConfig,
      externalCas: externalCas.length > 0 ? externalCas : current.caConfig?.externalCas,
    },
    taskDefaults: spec.taskDefaults?.logDriver && spec.taskDefaults,
    encryption: { autoLockManagers: autoLock || current.encryptionConfig?.autoLockManagers },
  });
  const { word = "" } = availabilityText.read(body, "");
  return {
    spec: (current) => mergedSpec(patchOf(current), current),
    availability: word === "" ? undefined : fields.availability,
    fixed: {
      ...(dataPathPort !== 0 && { dataPathPort }),
      ...(defaultAddrPool.length > 0 && checkedPool(defaultAddrPool, subnetSize)),
    },
  };
}

function checkedDataPathPort(port: number): number {
  if (port === 0) return DEFAULT_DATA_PATH_PORT;
  if (port < 1024 || port > 49_151) {
    throw new ApiError(500, `Datapath port number is not in valid range (1024-49151) : ${port}`);
  }
  return port;
}

/** Lists IPv4 pools first, because a leader of the first release takes IPv4 subnets from any pool. */
function checkedPool(
  pools: readonly string[],
  size: number,
): Pick<InitRequest, "defaultAddressPool" | "subnetSize"> {
  const ipv6 = pools.filter((pool) => pool.includes(":"));
  const ipv4 = pools.filter((pool) => !pool.includes(":"));
  if (ipv6.length === 0) return checkedIpv4Pools(ipv4, size);
  for (const pool of ipv6) checkIpv6Pool(pool);
  const { defaultAddressPool, subnetSize } = checkedIpv4Pools(
    ipv4.length > 0 ? ipv4 : DEFAULT_ADDRESS_POOL,
    size === IPV6_SUBNET_SIZE ? 0 : size,
  );
  return { defaultAddressPool: [...defaultAddressPool, ...ipv6], subnetSize };
}

function checkIpv6Pool(pool: string): void {
  const subnet = parseIpSubnet(pool);
  const invalid = (reason: string): ApiError =>
    new ApiError(500, `invalid base pool ${pool}: ${reason}`);
  if (!subnet) throw invalid(`invalid CIDR address: ${pool}`);
  if (subnet.prefixBits > IPV6_SUBNET_SIZE)
    throw invalid("each network takes a /64: use a larger pool, such as a /48");
  if (isReservedIpv6(subnet))
    throw invalid("it has link-local, multicast or loopback addresses: choose one in fd00::/8");
}

/** The size is ignored without a pool. Source: moby daemon/cluster validateDefaultAddrPool. */
function checkedIpv4Pools(
  pools: readonly string[],
  size: number,
): Pick<InitRequest, "defaultAddressPool" | "subnetSize"> {
  if (pools.length === 0) {
    return { defaultAddressPool: DEFAULT_ADDRESS_POOL, subnetSize: DEFAULT_SUBNET_SIZE };
  }
  const subnetSize = size === 0 ? DEFAULT_SUBNET_SIZE : size;
  if (subnetSize > MAX_SUBNET_SIZE) {
    throw new ApiError(500, `subnet size is out of range: ${subnetSize}`);
  }
  for (const pool of pools) {
    if (!parseIpSubnet(pool)) {
      throw new ApiError(500, `invalid base pool ${pool}: invalid CIDR address: ${pool}`);
    }
    if (Number(pool.slice(pool.indexOf("/") + 1)) > subnetSize) {
      throw new ApiError(
        500,
        `invalid CIDR: ${JSON.stringify(pool)}. Subnet size is too small for pool: ${subnetSize}`,
      );
    }
  }
  return { defaultAddressPool: pools, subnetSize };
}

interface JoinShape {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly dataPathAddr: string;
  readonly remoteAddrs: readonly string[];
  readonly joinToken: string;
  readonly availability: NodeSpec_Availability;
}

const joinShape: JsonCodec<JoinShape> = record<JoinShape>(
  (fields) => ({
    listenAddr: "",
    advertiseAddr: "",
    dataPathAddr: "",
    remoteAddrs: [],
    joinToken: "",
    availability: AVAILABILITIES.active,
    ...fields,
  }),
  {
    listenAddr: omitEmpty("ListenAddr", text),
    advertiseAddr: omitEmpty("AdvertiseAddr", text),
    dataPathAddr: omitEmpty("DataPathAddr", text),
    remoteAddrs: omitEmpty("RemoteAddrs", listOf(text)),
    joinToken: omitEmpty("JoinToken", text),
    availability: omitEmpty("Availability", availability),
  },
);

export const joinBody = joinShape.schema;

export function readJoin(body: unknown): JoinRequest {
  const fields = joinShape.read(body, "");
  if (fields.remoteAddrs.length === 0) badRequest("at least 1 RemoteAddr is required to join");
  return {
    listenAddress: fields.listenAddr,
    advertiseAddress: fields.advertiseAddr,
    availability: fields.availability,
    ...(fields.dataPathAddr !== "" && { dataPathAddress: fields.dataPathAddr }),
    remoteAddresses: fields.remoteAddrs,
    joinToken: fields.joinToken,
  };
}
