import { HIDDEN, always, named, omitEmpty, record } from "../../../api/json/codec/json-codec.ts";
import {
  count,
  flag,
  listed,
  listOf,
  text,
  textMap,
  uint32,
} from "../../../api/json/codec/values.ts";
import { serviceSpec } from "../../../api/json/service-spec/service-spec-json.ts";
import {
  makeConvertRequest,
  makeCopyVolumeRequest,
  makeCutover,
  makeCutoverService,
  makeCutoverStep,
  makeComposeContainer,
  makeAdoptedContainer,
  makeComposeAdoption,
} from "../../../model/generated/types.ts";
import { releaseDependency } from "./project-json.ts";

const copy = record(makeCopyVolumeRequest, {
  name: always("Name", text),
  target: always("Target", text),
  nodeId: always("NodeID", text),
  path: always("Path", text),
  labels: always("Labels", textMap),
  check: HIDDEN,
  compare: HIDDEN,
  fingerprint: HIDDEN,
});

const container = record(makeComposeContainer, {
  service: omitEmpty("Service", text),
  imageName: omitEmpty("ImageName", text),
  image: HIDDEN,
  name: omitEmpty("Name", text),
  labels: omitEmpty("Labels", textMap),
  volumes: omitEmpty("Volumes", textMap),
});

const convert = record(makeConvertRequest, {
  name: always("Name", text),
  nodeId: always("NodeID", text),
  path: always("Path", text),
  check: HIDDEN,
  form: omitEmpty("Form", listed()),
  target: omitEmpty("Target", text),
  labels: omitEmpty("Labels", textMap),
  containers: omitEmpty("Containers", listOf(container)),
  networks: omitEmpty("Networks", listOf(text)),
});

const step = record(makeCutoverStep, {
  release: omitEmpty("Release", uint32),
  copy: omitEmpty("Copy", copy),
  convert: omitEmpty("Convert", convert),
  services: always("Services", listOf(text)),
  isDone: omitEmpty("Done", flag),
  kept: omitEmpty("Kept", textMap),
  fingerprint: omitEmpty("Fingerprint", text),
  keptAs: omitEmpty("KeptAs", text),
  hasDiverged: omitEmpty("Diverged", flag),
});

const service = record(makeCutoverService, {
  name: always("Name", text),
  stopRank: always("StopRank", uint32),
  isRemoved: omitEmpty("Remove", flag),
  spec: omitEmpty("Spec", serviceSpec),
  registryAuth: omitEmpty("RegistryAuth", text),
  wasStopped: HIDDEN,
  isFinished: HIDDEN,
});

const adoptedContainer = record(makeAdoptedContainer, {
  id: always("ID", text),
  name: always("Name", text),
  stopRank: always("StopRank", uint32),
  wasRunning: omitEmpty("Running", flag),
  volumes: omitEmpty("Volumes", listOf(text)),
  details: omitEmpty("Details", text),
});

const adoption = record(makeComposeAdoption, {
  nodeId: always("NodeID", text),
  containers: always("Containers", listOf(adoptedContainer)),
  networks: omitEmpty("Networks", listOf(text)),
  copies: omitEmpty("Copies", textMap),
  data: omitEmpty("Data", textMap),
  enablesProxy: omitEmpty("EnablesProxy", flag),
  isReturning: omitEmpty("Returning", flag),
  archives: omitEmpty("Archives", listOf(text)),
});

export const cutoverJson = named(
  "Cutover",
  record(makeCutover, {
    name: HIDDEN,
    steps: always("Steps", listOf(step)),
    services: always("Services", listOf(service)),
    dependencies: always("Dependencies", listOf(releaseDependency)),
    isHeld: omitEmpty("Held", flag),
    adoption: omitEmpty("Adoption", adoption),
    id: omitEmpty("ID", text),
    caller: HIDDEN,
    phase: omitEmpty("Phase", listed()),
    updatedMs: HIDDEN,
    obstacle: omitEmpty("Obstacle", text),
    error: omitEmpty("Error", text),
    copiedBytes: omitEmpty("CopiedBytes", count),
    totalBytes: omitEmpty("TotalBytes", count),
  }),
);
