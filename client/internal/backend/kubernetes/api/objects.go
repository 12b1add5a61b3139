package api

import "time"

// Meta is the metadata of an object.
type Meta struct {
	Name            string            `json:"name,omitempty"`
	Namespace       string            `json:"namespace,omitempty"`
	UID             string            `json:"uid,omitempty"`
	ResourceVersion string            `json:"resourceVersion,omitempty"`
	Labels          map[string]string `json:"labels,omitempty"`
	Annotations     map[string]string `json:"annotations,omitempty"`
	Owners          []Owner           `json:"ownerReferences,omitempty"`
	Created         time.Time         `json:"creationTimestamp,omitzero"`
	// Deleted is zero unless the object is being deleted.
	Deleted time.Time `json:"deletionTimestamp,omitzero"`
}

// Owner is an object whose deletion also deletes this one.
type Owner struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Name       string `json:"name"`
	UID        string `json:"uid"`
}

// Condition is a part of the status of a pod or a Job. Status is "True", "False" or "Unknown".
type Condition struct {
	Type, Status, Reason, Message string
	Since                         time.Time `json:"lastTransitionTime"`
}

// Conditions are the conditions of one object.
type Conditions []Condition

// Find returns the condition of a type, if it has this status; otherwise nil.
func (all Conditions) Find(kind, status string) *Condition {
	for i, c := range all {
		if c.Type == kind && c.Status == status {
			return &all[i]
		}
	}
	return nil
}

// Job is what weft reads of a Job.
type Job struct {
	Meta `json:"metadata"`
	Spec struct {
		Suspend      bool
		BackoffLimit int
		// ActiveDeadlineSeconds is 0 without a deadline.
		ActiveDeadlineSeconds int64
	}
	Status struct {
		Active, Ready, Succeeded, Failed int
		StartTime, CompletionTime        time.Time
		// Conditions have the types Complete, Failed and Suspended.
		Conditions Conditions
	}
}

// AsOwner returns a reference to the Job. It does not make the Job the controller, which would count a pod as its own.
func (j *Job) AsOwner() []Owner {
	return []Owner{{APIVersion: "batch/v1", Kind: "Job", Name: j.Name, UID: j.UID}}
}

// The phases of a pod.
const (
	PodPending   = "Pending"
	PodRunning   = "Running"
	PodSucceeded = "Succeeded"
	PodFailed    = "Failed"
)

// Pod is what weft reads of a pod.
type Pod struct {
	Meta `json:"metadata"`
	Spec struct {
		NodeName   string
		Containers []struct{ Name, Image string }
	}
	Status struct {
		Phase, Reason, Message, PodIP            string
		Conditions                               Conditions
		InitContainerStatuses, ContainerStatuses []ContainerStatus
	}
}

// Container returns the status of a container; the zero value if there is none yet.
func (p *Pod) Container(name string) ContainerStatus {
	for _, c := range p.Status.ContainerStatuses {
		if c.Name == name {
			return c
		}
	}
	return ContainerStatus{}
}

// ContainerStatus is the status of a container. At most one part of State is set.
type ContainerStatus struct {
	Name, ImageID string
	State         struct {
		Waiting    *struct{ Reason, Message string }
		Running    *struct{ StartedAt time.Time }
		Terminated *Termination
	}
}

// Termination says how a container has ended. Message is the content of its termination log.
type Termination struct {
	ExitCode        int
	Reason, Message string
	FinishedAt      time.Time
}

// Secret is a Secret.
type Secret struct {
	Meta      `json:"metadata"`
	Immutable bool              `json:"immutable,omitempty"`
	Data      map[string][]byte `json:"data,omitempty"`
}

// Lease is a Lease.
type Lease struct {
	Meta `json:"metadata"`
	Spec struct {
		Holder string `json:"holderIdentity,omitempty"`
		// Transitions counts the holders.
		Transitions int `json:"leaseTransitions"`
		// Renewed has the layout MicroTime.
		Renewed string `json:"renewTime,omitempty"`
	} `json:"spec"`
}

// MicroTime is the only layout that the server accepts for the times of a Lease.
const MicroTime = "2006-01-02T15:04:05.000000Z07:00"

// Event is what weft reads of an event.
type Event struct {
	Reason, Message          string
	LastTimestamp, EventTime time.Time
	InvolvedObject           struct{ Kind, Name string }
}

// Time returns when the event has last happened.
func (e Event) Time() time.Time {
	if e.LastTimestamp.IsZero() {
		return e.EventTime
	}
	return e.LastTimestamp
}
