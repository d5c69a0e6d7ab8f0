// The names that Kustomize gives the ConfigMaps and Secrets that it generates.

/** Kustomize's hash is hexadecimal, with other letters for 0, 1, 3, a and e. Source: its api/hasher/hasher.go. */
export const withoutHash = (name: string): string => name.replace(/-[2456789bcdfghkmt]{10}$/, "");
