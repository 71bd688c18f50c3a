import { errorCodeOf, ignoreNotFound } from "../../../base/errors.ts";
import { pathOf, type DockerHttp } from "./docker-http.ts";

/** Removes the container. Returns false if another removal is in progress. */
export async function discardContainer(
  http: DockerHttp,
  id: string,
  signal: AbortSignal,
): Promise<boolean> {
  const path = pathOf(`/containers/${id}`, { v: "true", force: "true" });
  try {
    await http.change({ method: "DELETE", path }, signal).catch(ignoreNotFound);
    return true;
  } catch (error) {
    if (errorCodeOf(error) === "alreadyExists") return false;
    throw error;
  }
}
