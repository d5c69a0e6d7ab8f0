// Re-exports the wildcard (`*`) matching that policies use for names.
export { wildcardCovers, matchesWildcard, matchesAnyWildcard } from "../../core/text/glob.ts";
