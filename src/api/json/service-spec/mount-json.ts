import {
  Mount_BindOptions_Propagation,
  Mount_Consistency,
  Mount_Type,
  makeMount,
  makeMount_BindOptions,
  makeMount_TmpfsOptions,
  makeMount_VolumeOptions,
  type Mount,
  type Mount_BindOptions,
  type Mount_TmpfsOptions,
  type Mount_VolumeOptions,
} from "../../../model/generated/types.ts";
import { tmpfsOptionsOf } from "../../../model/task/tmpfs-options.ts";
import { driver } from "../driver-json.ts";
import { mapped, named, omitEmpty, record, type JsonCodec } from "../codec/json-codec.ts";
import { choice, flag, int64, listOf, text, textMap, uint32 } from "../codec/values.ts";

const type = choice(
  {
    bind: Mount_Type.BIND,
    volume: Mount_Type.VOLUME,
    tmpfs: Mount_Type.TMPFS,
    npipe: Mount_Type.NPIPE,
    cluster: Mount_Type.CLUSTER,
  },
  {
    empty: Mount_Type.BIND,
    unknown: (word) => `invalid MountType: ${JSON.stringify(word)}`,
    caseless: true,
  },
);

const consistency = choice(
  {
    consistent: Mount_Consistency.CONSISTENT,
    cached: Mount_Consistency.CACHED,
    delegated: Mount_Consistency.DELEGATED,
  },
  { empty: Mount_Consistency.DEFAULT, unknown: Mount_Consistency.DEFAULT },
);

const propagation = choice(
  {
    rprivate: Mount_BindOptions_Propagation.RPRIVATE,
    private: Mount_BindOptions_Propagation.PRIVATE,
    rshared: Mount_BindOptions_Propagation.RSHARED,
    shared: Mount_BindOptions_Propagation.SHARED,
    rslave: Mount_BindOptions_Propagation.RSLAVE,
    slave: Mount_BindOptions_Propagation.SLAVE,
  },
  {
    empty: Mount_BindOptions_Propagation.RPRIVATE,
    unknown: (word) => `invalid MountPropagation: ${JSON.stringify(word)}`,
    caseless: true,
  },
);

const bindOptions: JsonCodec<Mount_BindOptions> = record(makeMount_BindOptions, {
  propagation: omitEmpty("Propagation", propagation),
  nonrecursive: omitEmpty("NonRecursive", flag),
  createmountpoint: omitEmpty("CreateMountpoint", flag),
  readonlynonrecursive: omitEmpty("ReadOnlyNonRecursive", flag),
  readonlyforcerecursive: omitEmpty("ReadOnlyForceRecursive", flag),
});

const volumeOptions: JsonCodec<Mount_VolumeOptions> = record(makeMount_VolumeOptions, {
  nocopy: omitEmpty("NoCopy", flag),
  labels: omitEmpty("Labels", textMap),
  subpath: omitEmpty("Subpath", text),
  driverConfig: omitEmpty("DriverConfig", driver),
});

const tmpfsOptionList: JsonCodec<string> = mapped(
  listOf(listOf(text)),
  (options) => (options.length === 0 ? "" : JSON.stringify(options)),
  tmpfsOptionsOf,
);

const tmpfsOptions: JsonCodec<Mount_TmpfsOptions> = record(makeMount_TmpfsOptions, {
  sizeBytes: omitEmpty("SizeBytes", int64),
  mode: omitEmpty("Mode", uint32),
  options: omitEmpty("Options", tmpfsOptionList),
});

export const mount: JsonCodec<Mount> = named(
  "Mount",
  record<Mount>(withoutEmptyOptions, {
    type: omitEmpty("Type", type),
    source: omitEmpty("Source", text),
    target: omitEmpty("Target", text),
    readonly: omitEmpty("ReadOnly", flag),
    consistency: omitEmpty("Consistency", consistency),
    bindOptions: omitEmpty("BindOptions", bindOptions),
    volumeOptions: omitEmpty("VolumeOptions", volumeOptions),
    tmpfsOptions: omitEmpty("TmpfsOptions", tmpfsOptions),
  }),
);

/** Drops empty bind options as Docker does, so that resubmitting a spec does not change it. */
function withoutEmptyOptions({ bindOptions: bind, ...fields }: Partial<Mount>): Mount {
  const hasOptions = bind !== undefined && Object.values(bind).some((value) => Boolean(value));
  return makeMount(hasOptions ? { ...fields, bindOptions: bind } : fields);
}
