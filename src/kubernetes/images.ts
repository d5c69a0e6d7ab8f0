// Shortens image names for titles and tables. The diff shows the full name.

/** `registry.acme.example/shop/checkout:v2.41.3` → `checkout:v2.41.3`. */
export function shortImage(image: string): string {
  return image.split("/").at(-1) ?? image;
}
