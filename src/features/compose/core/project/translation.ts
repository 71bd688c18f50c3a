import type { FieldContext } from "../fields/read.ts";
import type { ProjectModel, ProjectService } from "./project-service.ts";

/** `path` is that of the service, such as "services.web". */
export interface TranslationContext extends FieldContext {
  readonly project: string;
  /** Name of the service. */
  readonly name: string;
  /** The project before translation. */
  readonly model: ProjectModel;
}

/** Expresses keys that only a project has through the keys of a stack, or reports why it cannot. */
export type Translation = (service: ProjectService, context: TranslationContext) => ProjectService;
