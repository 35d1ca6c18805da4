/** An application in the style of PetClinic, whose requests are locked. */
package com.example.clinic;
