# Backs up ZooKeeper every night. Write the name of your image below.
apiVersion: batch/v1
kind: CronJob
metadata: { name: zookeeper-backup }
spec:
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          # After SIGTERM, a run needs time to stop at a safe point.
          terminationGracePeriodSeconds: 300
          securityContext: { runAsNonRoot: true, fsGroup: 65532, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: dcosctl
              image: registry.example.com/dcosctl:1
              args: [backup]
              env:
                - { name: DCOSCTL_CONFIG, value: /etc/dcosctl/dcosctl.yaml }
                - { name: DCOSCTL_SIGNING_KEY, value: /etc/dcosctl/signing-key }
              envFrom: [{ secretRef: { name: aws-credentials } }]
              securityContext:
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: config, mountPath: /etc/dcosctl, readOnly: true }
                - { name: home, mountPath: /home/dcosctl }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - { name: config, secret: { secretName: dcosctl, defaultMode: 0440 } }
            - { name: home, emptyDir: {} }
            - { name: tmp, emptyDir: {} }
