import { familiarImage } from "../../model/task/equivalent-container.ts";

/** Returns the familiar name, without the digest if there is a tag. */
export function displayedImage(image: string): string {
  const [name = ""] = image.split("@");
  return familiarImage(/:[^/]+$/.test(name) ? name : image);
}
