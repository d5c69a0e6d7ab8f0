apiVersion: v2
name: countersign
description: Run your platform from Slack; nothing dangerous happens on one person's word.
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.28.0-0"
