apiVersion: v1
kind: ServiceAccount
metadata:
  name: weft
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: weft
rules:
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - create
  - get
  - list
  - delete
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
  - delete
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
  - get
  - update
- apiGroups:
  - batch
  resources:
  - jobs
  verbs:
  - get
  - patch
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: weft
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: weft
subjects:
- kind: ServiceAccount
  name: weft
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: weft-submit
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: weft-submit
rules:
- apiGroups:
  - batch
  resources:
  - jobs
  verbs:
  - create
  - get
  - list
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
  - delete
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - list
  - delete
- apiGroups:
  - ""
  resources:
  - pods/log
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: weft-submit
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: weft-submit
subjects:
- kind: ServiceAccount
  name: weft-submit
