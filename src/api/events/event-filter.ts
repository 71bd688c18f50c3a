import { ownValue } from "../../base/object/own-value.ts";
import { labelsIn, valuesOf, type Filters } from "../http/filters.ts";
import type { SwarmEvent } from "./swarm-event.ts";

/** Filters that match a prefix of an object's id or name. */
const OBJECTS = [
  ...["container", "plugin", "volume", "network", "daemon"],
  ...["node", "service", "secret", "config", "image", "task"],
];

/** Source: moby daemon/events/filter.go. */
export function matchesFilters(event: SwarmEvent, filters: Filters): boolean {
  const { type, action, id, attributes } = event;
  const matchesValue = (key: string, word: string): boolean => {
    const values = valuesOf(filters, key);
    return values.length === 0 || values.includes(word);
  };
  const matchesObject = (key: string): boolean => {
    const values = valuesOf(filters, key);
    if (values.length === 0) return true;
    // A task event also matches the filters for its service and its node.
    const names =
      key === type
        ? [id, attributes["name"]]
        : [attributes[`${key}.id`], attributes[`${key}.name`]];
    return values.some((value) => names.some((name) => name?.startsWith(value)));
  };
  const labels = Object.entries(labelsIn(filters, "label"));
  return (
    matchesValue("event", action) &&
    matchesValue("type", type) &&
    matchesValue("scope", "swarm") &&
    OBJECTS.every(matchesObject) &&
    labels.every(([key, value]) => {
      const actual = ownValue(attributes, key);
      return actual !== undefined && (value === "" || actual === value);
    })
  );
}
