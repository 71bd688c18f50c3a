import {
  makeChangePlan,
  makeFieldChange,
  makeObjectChange,
  makeTaskChange,
  makeRevision,
  makeDataUse,
} from "../../model/generated/types.ts";
import { always, named, omitEmpty, record } from "./codec/json-codec.ts";
import { flag, listed, listOf, text, uint32 } from "./codec/values.ts";
import { time } from "./time-json.ts";

const fieldChange = named(
  "FieldChange",
  record(makeFieldChange, {
    name: always("Name", text),
    before: always("Before", text),
    after: always("After", text),
  }),
);

const objectChange = record(makeObjectChange, {
  kind: always("Kind", text),
  name: always("Name", text),
  action: always("Action", text),
  fields: always("Fields", listOf(fieldChange)),
});

const taskChange = record(makeTaskChange, {
  name: always("Name", text),
  action: always("Action", listed()),
  from: omitEmpty("From", text),
  to: omitEmpty("To", text),
  reason: omitEmpty("Reason", text),
});

export const changePlan = named(
  "Plan",
  record(makeChangePlan, {
    objects: always("Objects", listOf(objectChange)),
    tasks: always("Tasks", listOf(taskChange)),
    notes: always("Notes", listOf(text)),
  }),
);

export const revision = named(
  "Revision",
  record(makeRevision, {
    number: always("Number", uint32),
    at: omitEmpty("CreatedAt", time),
    author: omitEmpty("Author", text),
    cause: omitEmpty("Cause", text),
    missing: omitEmpty("Missing", listOf(text)),
    fields: always("Fields", listOf(fieldChange)),
  }),
);

export const dataUse = record(makeDataUse, {
  id: always("ID", text),
  serviceId: always("ServiceID", text),
  endsWithUpdate: omitEmpty("EndsWithUpdate", flag),
});
