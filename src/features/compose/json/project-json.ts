import { HIDDEN, always, named, omitEmpty, record } from "../../../api/json/codec/json-codec.ts";
import {
  choice,
  count,
  flag,
  listed,
  listOf,
  text,
  textMap,
  uint32,
} from "../../../api/json/codec/values.ts";
import { serviceSpec } from "../../../api/json/service-spec/service-spec-json.ts";
import { taskSpec } from "../../../api/json/service-spec/task-spec-json.ts";
import { time } from "../../../api/json/time-json.ts";
import {
  makeProjectCopy,
  makeLockProjectRequest,
  makeLockProjectResponse,
  makePendingChange,
  makeProjectImage,
  makeProjectLock,
  makePlannedPull,
  makePlannedPulls,
  makeProjectRecord,
  makeProjectState,
  makeProjectVolume,
  makeProjectData,
  makeRelease,
  makeReleasePoint,
  makeReleaseContents,
  makeReleaseDependency,
  makeRemovedService,
  makeContainerSpec,
  makeTaskSpec,
  makeUpdateProjectRequest,
  makePoolNeeds,
  makeLostRun,
  makeTrial,
  makeUpdateProjectResponse,
} from "../../../model/generated/types.ts";
import { RESULTS } from "../../../model/projects/releases.ts";

const result = choice(RESULTS, {
  unknown: () => `Release.Result: use one of ${Object.keys(RESULTS).join(", ")}`,
});

const image = record(makeProjectImage, {
  name: always("Name", text),
  reference: always("Reference", text),
  platforms: always("Platforms", listOf(text)),
  replaces: always("Replaces", listOf(text)),
});

const volume = record(makeProjectVolume, {
  name: always("Name", text),
  service: always("Service", text),
  nodeIds: always("NodeIDs", listOf(text)),
  isAdopted: always("Adopted", flag),
});

const copy = record(makeProjectCopy, {
  name: always("Name", text),
  source: always("Source", text),
  fingerprint: always("Fingerprint", text),
  versions: omitEmpty("Versions", listOf(text)),
});

/** Omits the other fields, so that no writer can store one that makes the record unreadable. */
const storage: typeof taskSpec = {
  ...taskSpec,
  write({ container }) {
    const { mounts = [], labels = {} } = container ?? {};
    return taskSpec.write(makeTaskSpec({ container: makeContainerSpec({ mounts, labels }) }));
  },
};

const removedService = record(makeRemovedService, {
  service: always("Service", text),
  storage: always("Storage", storage),
  release: always("Release", uint32),
});

const poolNeeds = record(makePoolNeeds, {
  mode: always("Mode", listed()),
  volumes: always("Volumes", listOf(text)),
  constraints: always("Constraints", listOf(text)),
  nanoCpus: always("NanoCPUs", count),
  memoryBytes: always("MemoryBytes", count),
});

const pendingChange = record(makePendingChange, {
  service: always("Service", text),
  fingerprint: always("Fingerprint", text),
  staleGeneration: always("StaleGeneration", text),
  routes: always("Routes", listOf(text)),
  pool: omitEmpty("Pool", poolNeeds),
});

const state = named(
  "ProjectState",
  record(makeProjectState, {
    images: always("Images", listOf(image)),
    volumes: always("Volumes", listOf(volume)),
    paths: always("Paths", textMap),
    imageVolumes: always("ImageVolumes", textMap),
    copies: omitEmpty("Copies", listOf(copy)),
    removed: omitEmpty("Removed", listOf(removedService)),
    kinds: always("Kinds", textMap),
    dataFrom: omitEmpty("DataFrom", text),
    isConnected: omitEmpty("Connected", flag),
    lacksData: omitEmpty("LacksData", flag),
    hasUnlistedData: always("HasUnlistedData", flag),
    pending: always("Pending", listOf(pendingChange)),
  }),
);

const lock = record(makeProjectLock, {
  id: HIDDEN,
  command: always("Command", text),
  author: always("Author", text),
  caller: always("Caller", text),
  at: always("CreatedAt", time),
  renewals: HIDDEN,
  isReleased: HIDDEN,
  release: HIDDEN,
  point: HIDDEN,
  isTaken: HIDDEN,
  cutover: omitEmpty("Cutover", listed()),
});

const releasePoint = record(makeReleasePoint, {
  id: always("ID", text),
  takenMs: always("TakenUnixMs", count),
  names: always("Volumes", listOf(text)),
});

const release = named(
  "Release",
  record(makeRelease, {
    number: always("Number", uint32),
    at: always("CreatedAt", time),
    author: always("Author", text),
    caller: always("Caller", text),
    commit: always("Commit", text),
    result: always("Result", result),
    restored: always("Restored", uint32),
    changed: always("Changed", listOf(text)),
    deferred: always("Deferred", listOf(text)),
    inherited: always("Inherited", listOf(text)),
    isByDeployer: omitEmpty("ByDeployer", flag),
    point: omitEmpty("Point", releasePoint),
    withData: omitEmpty("WithData", flag),
    isRewound: omitEmpty("Rewound", flag),
    isUnreported: omitEmpty("Unreported", flag),
    earlyMs: omitEmpty("EarlyUnixMs", count),
    sendsFiles: omitEmpty("SendsFiles", flag),
  }),
);

export const releaseDependency = record(makeReleaseDependency, {
  service: always("Service", text),
  on: always("On", text),
  condition: always("Condition", text),
  required: always("Required", flag),
  restart: always("Restart", flag),
});

const lostRun = record(makeLostRun, {
  job: always("Job", text),
  writer: always("Writer", text),
  volume: always("Volume", text),
  fromMs: always("FromUnixMs", count),
});

const trial = record(makeTrial, {
  release: always("Release", uint32),
  phase: always("Phase", listed()),
  pages: HIDDEN,
  away: HIDDEN,
  versions: HIDDEN,
  changed: omitEmpty("Changed", listOf(text)),
  returnable: HIDDEN,
  dependencies: HIDDEN,
  monitorMs: always("MonitorMs", count),
  round: HIDDEN,
  answeredRound: HIDDEN,
  problem: omitEmpty("Problem", text),
  verdict: omitEmpty("Verdict", listOf(text)),
  returned: omitEmpty("Returned", listOf(text)),
  needsData: omitEmpty("NeedsData", flag),
});

export const projectRecord = named(
  "ProjectRecord",
  record(makeProjectRecord, {
    name: always("Name", text),
    state: always("State", state),
    releases: always("Releases", listOf(release)),
    lock: always("Lock", lock),
    adminState: always("AdminState", state),
    deployer: omitEmpty("Deployer", text),
    lostRuns: omitEmpty("LostRuns", listOf(lostRun)),
    trial: omitEmpty("Trial", trial),
  }),
);

export const lockRequest = record(makeLockProjectRequest, {
  name: HIDDEN,
  lockId: always("LockID", text),
  command: always("Command", text),
  author: always("Author", text),
  take: omitEmpty("Take", flag),
});

export const lockResponse = record(makeLockProjectResponse, {
  isGranted: always("Granted", flag),
  project: always("Project", projectRecord),
});

export const projectUpdate = record(makeUpdateProjectRequest, {
  name: HIDDEN,
  lockId: always("LockID", text),
  state: always("State", state),
  release: always("Release", release),
  dependencies: always("Dependencies", listOf(releaseDependency)),
  clear: always("Clear", flag),
  unlock: always("Unlock", flag),
  adminState: always("AdminState", state),
  asksPages: omitEmpty("AsksPages", flag),
  endsTrial: omitEmpty("EndsTrial", flag),
});

export const projectUpdated = record(makeUpdateProjectResponse, {
  trial: omitEmpty("Trial", trial),
});

export const releaseContents = record(makeReleaseContents, {
  specs: always("Specs", listOf(serviceSpec)),
  images: always("Images", listOf(image)),
  dependencies: always("Dependencies", listOf(releaseDependency)),
  missing: always("Missing", listOf(text)),
});

export const projectData = record(makeProjectData, {
  point: omitEmpty("Point", releasePoint),
  warnings: omitEmpty("Warnings", listOf(text)),
  untouched: omitEmpty("Untouched", listOf(text)),
  users: omitEmpty("Users", listOf(text)),
  privileged: omitEmpty("Privileged", listOf(text)),
  kept: omitEmpty("Kept", textMap),
});

const plannedPull = record(makePlannedPull, {
  nodeId: always("NodeID", text),
  image: always("Image", text),
  registryAuth: omitEmpty("RegistryAuth", text),
});

export const plannedPulls = record(makePlannedPulls, {
  pulls: always("Pulls", listOf(plannedPull)),
});
