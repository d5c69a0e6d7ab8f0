// Re-exports the wildcard (`*`) matching that policies use for names.
export { covers, fits, fitsAny } from "../../core/text/glob.ts";
