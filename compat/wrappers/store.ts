/** Completes the stored objects that the build cannot recognize by the type of a parameter. */
import type { Batch } from "../../src/manager/store/batch.ts";
import type { ObjectKind } from "../../src/manager/store/store.ts";
import type { Transaction } from "../../src/manager/store/transaction.ts";
import type { PassageAcceptor } from "../../src/worker/agent/passages.ts";
import { complete } from "../model/stored-objects.ts";
import { mapArguments, withMembers } from "../wrap.ts";

export function wrapWrite(current: Transaction["create"]): Transaction["create"] {
  return mapArguments(current, (kind, object, ...rest) => [kind, ofKind(kind, object), ...rest]);
}

export function wrapPerform(current: Batch["perform"]): Batch["perform"] {
  return mapArguments(current, (action) => {
    const object = ofKind(action.kind, action.object);
    return [object === action.object ? action : ({ ...action, object } as typeof action)];
  });
}

export function wrapPassageAcceptor(current: typeof PassageAcceptor): typeof PassageAcceptor {
  return mapArguments(current, (deps) => {
    const tasks = {
      get tasks() {
        return complete("Task", deps.tasks.tasks);
      },
    };
    return [withMembers(deps, { tasks })];
  });
}

function ofKind<T>(kind: ObjectKind, object: T): T {
  return complete(kind.charAt(0).toUpperCase() + kind.slice(1), object);
}
