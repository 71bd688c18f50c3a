import {
  ContainerSpec_Isolation,
  makeContainerSpec,
  makeContainerSpec_DNSConfig,
  makeContainerSpec_Ulimit,
  makeHealthConfig,
  type ContainerSpec,
  type ContainerSpec_DNSConfig,
  type ContainerSpec_Ulimit,
  type Duration,
  type HealthConfig,
} from "../../../model/generated/types.ts";
import { configReference, secretReference } from "./file-reference-json.ts";
import { HIDDEN, always, named, omitEmpty, record, type JsonCodec } from "../codec/json-codec.ts";
import { mount } from "./mount-json.ts";
import { privileges } from "./privileges-json.ts";
import {
  choice,
  duration,
  durationIfSet,
  flag,
  int32,
  int64,
  listOf,
  text,
  textMap,
  tristate,
} from "../codec/values.ts";

const texts = listOf(text);
const ZERO_DURATION: Duration = { seconds: 0, nanos: 0 };

/** Unset durations are stored as zero, as Docker's managers do. */
const healthcheck: JsonCodec<HealthConfig> = named(
  "HealthConfig",
  record<HealthConfig>(
    (fields) =>
      makeHealthConfig({
        interval: ZERO_DURATION,
        timeout: ZERO_DURATION,
        startPeriod: ZERO_DURATION,
        startInterval: ZERO_DURATION,
        ...fields,
      }),
    {
      test: omitEmpty("Test", texts),
      interval: omitEmpty("Interval", duration),
      timeout: omitEmpty("Timeout", duration),
      startPeriod: omitEmpty("StartPeriod", duration),
      startInterval: omitEmpty("StartInterval", duration),
      retries: omitEmpty("Retries", int32),
    },
  ),
);

const dnsConfig: JsonCodec<ContainerSpec_DNSConfig> = record(makeContainerSpec_DNSConfig, {
  nameservers: omitEmpty("Nameservers", texts),
  search: omitEmpty("Search", texts),
  options: omitEmpty("Options", texts),
});

const ulimit: JsonCodec<ContainerSpec_Ulimit> = record(makeContainerSpec_Ulimit, {
  name: always("Name", text),
  hard: always("Hard", int64),
  soft: always("Soft", int64),
});

const isolation = choice(
  {
    default: ContainerSpec_Isolation.ISOLATION_DEFAULT,
    process: ContainerSpec_Isolation.ISOLATION_PROCESS,
    hyperv: ContainerSpec_Isolation.ISOLATION_HYPERV,
  },
  { unknown: ContainerSpec_Isolation.ISOLATION_DEFAULT, caseless: true },
);

/** Fields are in Docker's order. */
export const containerSpec: JsonCodec<ContainerSpec> = named(
  "ContainerSpec",
  record(makeContainerSpec, {
    image: omitEmpty("Image", text),
    labels: omitEmpty("Labels", textMap),
    command: omitEmpty("Command", texts),
    args: omitEmpty("Args", texts),
    hostname: omitEmpty("Hostname", text),
    env: omitEmpty("Env", texts),
    dir: omitEmpty("Dir", text),
    user: omitEmpty("User", text),
    groups: omitEmpty("Groups", texts),
    privileges: omitEmpty("Privileges", privileges),
    init: omitEmpty("Init", tristate),
    stopSignal: omitEmpty("StopSignal", text),
    tty: omitEmpty("TTY", flag),
    openStdin: omitEmpty("OpenStdin", flag),
    readOnly: omitEmpty("ReadOnly", flag),
    mounts: omitEmpty("Mounts", listOf(mount)),
    stopGracePeriod: omitEmpty("StopGracePeriod", durationIfSet),
    healthcheck: omitEmpty("Healthcheck", healthcheck),
    hosts: omitEmpty("Hosts", texts),
    dnsConfig: omitEmpty("DNSConfig", dnsConfig),
    secrets: omitEmpty("Secrets", listOf(secretReference)),
    configs: omitEmpty("Configs", listOf(configReference)),
    isolation: omitEmpty("Isolation", isolation),
    sysctls: omitEmpty("Sysctls", textMap),
    capabilityAdd: omitEmpty("CapabilityAdd", texts),
    capabilityDrop: omitEmpty("CapabilityDrop", texts),
    ulimits: omitEmpty("Ulimits", listOf(ulimit)),
    oomScoreAdj: omitEmpty("OomScoreAdj", int64),
    // Exposed as `Resources.Limits.Pids`.
    pidsLimit: HIDDEN,
    // Registry credentials come from a header and are never returned.
    pullOptions: HIDDEN,
  }),
);
