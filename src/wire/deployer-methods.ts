import type { UnaryMethod } from "../system/rpc.ts";
import {
  ChangesService,
  ControlService,
  ImagesService,
  JobsService,
  ProjectsService,
  StacksService,
  VolumesService,
} from "./generated/services.ts";

const { CreateService, UpdateService, RemoveService, CreateNetwork, RemoveNetwork } =
  ControlService;
const { CreateSecret, UpdateSecret, RemoveSecret } = ControlService;
const { CreateConfig, UpdateConfig, RemoveConfig } = ControlService;

const METHODS = new Map<string, unknown>(
  [
    ...[CreateService, UpdateService, RemoveService, CreateNetwork, RemoveNetwork],
    ...[CreateSecret, UpdateSecret, RemoveSecret, CreateConfig, UpdateConfig, RemoveConfig],
    ...[ChangesService.Plan, ChangesService.Promote, ChangesService.Restore],
    ...[
      StacksService.Check,
      JobsService.Run,
      JobsService.Renew,
      VolumesService.Remove,
      ImagesService.Remove,
    ],
    ...[ImagesService.BeginPush, ImagesService.CommitPush, ImagesService.AbortPush],
    ...[ProjectsService.Lock, ProjectsService.Update],
    ProjectsService.AwaitStandbys,
    ...[ProjectsService.TakePoint, ProjectsService.Rewind, ProjectsService.BeginCutover],
  ].map((method) => [
    method.path,
    { ...method, path: method.path.replace(/^.*\./, "/skein.v1.deployer.") },
  ]),
);

/**
 * Returns the form in which a deployer calls a method that changes the cluster, or undefined if it
 * may not. Only the path differs: a leader that would ignore the caller's stacks does not serve it.
 */
export function deployerMethod<Request, Response>({
  path,
}: Omit<UnaryMethod<Request, Response>, "kind">): UnaryMethod<Request, Response> | undefined {
  return METHODS.get(path) as UnaryMethod<Request, Response> | undefined;
}
