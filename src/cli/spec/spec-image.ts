/** Appends `:latest` if the image has neither a tag nor a digest. */
export function withDefaultTag(image: string): string {
  return image.includes("@") || /:[^/]*$/.test(image) ? image : `${image}:latest`;
}
