// Re-exports the wildcard (`*`) matching that policies use for names.
export { matchesAnyWildcard, matchesWildcard, wildcardCovers } from "../../core/text/glob.ts";
