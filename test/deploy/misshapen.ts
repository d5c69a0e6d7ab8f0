// Invalid configurations for testing the precompiled schema.

/** A mistake of each kind that the schema tells: another key, another type, a pattern, a missing part. */
export const misshapen = {
  command: 5,
  channels: { approvals: "#platform-approvals" },
  policy: [],
  clusters: [{ name: "Not A Name" }],
  "data-directory": "/var/lib/countersign",
};

/** Right but for one key in each of these sections, of which some are defined outside `src/config`. */
export const misspelt = {
  clusters: [{ name: "dev", environment: "dev" }],
  channels: { approvals: "#ops", audit: "#audit" },
  policy: { rules: [{ name: "all", allow: true }] },
  audit: { checkpoints: "/mnt/checkpoints" },
  prometheus: [{ url: "https://metrics.example.com", clusters: "dev", nmae: "dev" }],
  alertmanager: [{ url: "https://alerts.example.com", clusters: "dev", nmae: "dev" }],
  jaeger: [{ url: "https://traces.example.com", clusters: "dev", nmae: "dev" }],
  grafana: [{ url: "https://grafana.example.com", clusters: "dev", nmae: "dev" }],
  accounts: [{ name: "reports", title: "Reports", user: "reports", gruops: ["readers"] }],
  reports: [
    { name: "one", account: "reports", command: "status", channel: "#ops", days: "mon", at: "08:30", timezone: "UTC" },
  ],
};
